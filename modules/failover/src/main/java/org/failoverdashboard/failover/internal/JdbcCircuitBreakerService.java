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
import org.failoverdashboard.failover.internal.observers.LeaderLease;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.jspecify.annotations.Nullable;

/** Stores releases of the mass-failover circuit breaker, so that every instance applies them. */
@SingletonBean
final class JdbcCircuitBreakerService implements CircuitBreakerService {
  private static final String INSERT =
      """
      insert into storm_brake_release (id, ordered_kind, ordered_by, reason) values (?, ?, ?, ?)
      """;

  private static final String NEWEST =
      "select id from storm_brake_release order by released_at desc, id desc limit 1";

  private final FailoverCircuitBreaker breaker;
  private final DataSource database;
  private final EventStore events;
  private final LeaderLease lease;
  private final String observer;
  private boolean read;
  private @Nullable UUID lastRead;
  private @Nullable UUID lastOwn;

  @Inject
  JdbcCircuitBreakerService(
      FailoverCircuitBreaker breaker,
      DataSource database,
      EventStore events,
      LeaderLease lease,
      @Setting.Value(Setting.INSTANCE) String observer) {
    this.breaker = breaker;
    this.database = database;
    this.events = events;
    this.lease = lease;
    this.observer = observer;
  }

  @Override
  public CircuitBreakerState state() {
    return new CircuitBreakerState(observer, lease.leading(), breaker.massFailure().orElse(null));
  }

  @Override
  public CircuitBreakerState release(Actor by, @Nullable String reason) {
    String why = ReasonValidator.required(reason);
    DomainEvent told =
        breaker
            .releaseEvent(by, why)
            .orElseThrow(() ->
                new InventoryConflictException(
                    "",
                    "The circuit breaker of instance "
                        + observer
                        + " has not tripped. Each instance has its own; send the request"
                        + " to one whose breaker has tripped."));
    own(told.id());
    SqlErrors.unchecked(() ->
        Transactions.call(
            database,
            connection -> {
              Sql.update(connection, INSERT, told.id(), by.kind(), by.name(), why);
              events.append(connection, List.of(told));
              return told;
            }));
    breaker.release(told);
    return state();
  }

  /**
   * Applies a release from another instance, unless it predates the first read. Called every
   * second.
   */
  void read() throws SQLException {
    UUID newest = newest();
    if (isNew(newest)) {
      breaker.reset();
    }
  }

  /** Null before the first. */
  @Nullable UUID newest() throws SQLException {
    try (Connection connection = database.getConnection()) {
      return Sql.first(connection, NEWEST, row -> row.getObject(1, UUID.class));
    }
  }

  private synchronized void own(UUID id) {
    lastOwn = id;
  }

  /** Ignores this instance's own release, which was already applied. */
  private synchronized boolean isNew(@Nullable UUID newest) {
    boolean known = Objects.equals(newest, lastRead) || Objects.equals(newest, lastOwn);
    boolean isNew = read && newest != null && !known;
    read = true;
    lastRead = newest;
    return isNew;
  }
}
