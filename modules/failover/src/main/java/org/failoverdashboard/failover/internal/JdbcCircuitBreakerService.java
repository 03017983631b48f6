package org.failoverdashboard.failover.internal;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.CircuitBreakerState;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.jspecify.annotations.Nullable;

/** Stores releases of the mass-failover circuit breaker, so that every instance applies them. */
@SingletonBean
final class JdbcCircuitBreakerService implements CircuitBreakerService {
  private static final String INSERT_SQL =
      """
      insert into storm_brake_release (id, ordered_kind, ordered_by, reason) values (?, ?, ?, ?)
      """;

  private static final String LATEST_RELEASE_SQL =
      "select id from storm_brake_release order by released_at desc, id desc limit 1";

  private final FailoverCircuitBreaker breaker;
  private final DataSource dataSource;
  private final EventStore events;
  private final LeaderLease lease;
  private final String instanceName;
  private boolean initialized;
  private @Nullable UUID lastReadReleaseId;
  private @Nullable UUID lastLocalReleaseId;

  @Inject
  JdbcCircuitBreakerService(
      FailoverCircuitBreaker breaker,
      DataSource dataSource,
      EventStore events,
      LeaderLease lease,
      @Setting.Value(Setting.INSTANCE) String instanceName) {
    this.breaker = breaker;
    this.dataSource = dataSource;
    this.events = events;
    this.lease = lease;
    this.instanceName = instanceName;
  }

  @Override
  public CircuitBreakerState state() {
    return new CircuitBreakerState(
        instanceName, lease.leading(), breaker.massFailure().orElse(null));
  }

  @Override
  public String previewDigest() {
    return breaker.releaseDigest();
  }

  @Override
  public CircuitBreakerState release(Actor actor, @Nullable String reason) {
    String validatedReason = ReasonValidator.required(reason);
    DomainEvent event =
        breaker
            .releaseEvent(actor, validatedReason)
            .orElseThrow(() ->
                new InventoryConflictException(
                    "",
                    "The circuit breaker of instance "
                        + instanceName
                        + " has not tripped. Each instance has its own; send the request"
                        + " to one whose breaker has tripped."));
    recordLocalRelease(event.id());
    SqlErrors.unchecked(() ->
        Transactions.call(
            dataSource,
            connection -> {
              Sql.update(
                  connection, INSERT_SQL, event.id(), actor.kind(), actor.name(), validatedReason);
              events.append(connection, List.of(event));
              return event;
            }));
    breaker.release(event);
    return state();
  }

  /**
   * Applies a release from another instance, unless it predates the first read. Called every
   * second.
   */
  void pollReleases() throws SQLException {
    UUID latestId = findLatestReleaseId();
    if (isNewRelease(latestId)) {
      breaker.reset();
    }
  }

  /** Null before the first. */
  @Nullable UUID findLatestReleaseId() throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      return Sql.first(connection, LATEST_RELEASE_SQL, row -> row.getObject(1, UUID.class));
    }
  }

  private synchronized void recordLocalRelease(UUID id) {
    lastLocalReleaseId = id;
  }

  /** Ignores this instance's own release, which was already applied. */
  private synchronized boolean isNewRelease(@Nullable UUID latestId) {
    boolean alreadyApplied =
        Objects.equals(latestId, lastReadReleaseId) || Objects.equals(latestId, lastLocalReleaseId);
    boolean newRelease = initialized && latestId != null && !alreadyApplied;
    initialized = true;
    lastReadReleaseId = latestId;
    return newRelease;
  }
}
