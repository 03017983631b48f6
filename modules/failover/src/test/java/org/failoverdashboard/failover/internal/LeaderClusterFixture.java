package org.failoverdashboard.failover.internal;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.operations.OperationReader;
import org.failoverdashboard.failover.internal.operations.OperationStore;
import org.failoverdashboard.failover.internal.operations.OperationValidator;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/** A test cluster with a leader instance and the operation services. */
public abstract class LeaderClusterFixture extends OneCluster {
  public static final Actor ADMIN = Actor.user("admin");

  public final List<DomainEvent> events = new ArrayList<>();
  public EventStore eventStore = (_, _) -> {};
  public LeaderLease lease;
  public DecisionOutcome predictedOutcome = DecisionOutcome.REFUSE;

  @BeforeEach
  void acquireLeadership() throws SQLException {
    lease = new LeaderLease(database, "here", new SystemTime(), Duration.ofMinutes(5));
    lease.renew();
    events.clear();
    eventStore = (_, _) -> {};
  }

  public static Request switchoverRequest(@Nullable String target, String reason) {
    return new Request("orders", Kind.SWITCHOVER, target, List.of(), reason);
  }

  /** Stores a running rolling restart that {@link #ADMIN} requested. */
  public UUID insertRollingRestart() throws SQLException {
    UUID id = UUID.randomUUID();
    Sql.update(
        database,
        """
        insert into maintenance_job (id, cluster_id, request, progress, ordered_kind, ordered_by, request_digest)
        values (?, ?, '{"kind": "RESTART"}', '{}', 'person', 'admin', '')
        """,
        id,
        CLUSTER);
    return id;
  }

  public Operation operation(UUID id) {
    return operationService().operation(id).orElseThrow();
  }

  public FailoverClaim claim(UUID id) throws FailoverLogException {
    return repository()
        .claim(
            id, new UUID(0, 8), topology(0), decision(DecisionOutcome.SWITCH_OVER), lease.token());
  }

  public void complete(FailoverClaim claim) throws FailoverLogException {
    repository().publish(claim, candidate, true);
    repository().completed(claim);
  }

  public Decision decision(DecisionOutcome outcome) {
    return decision("a-rule", outcome, "because", candidate.id(), null);
  }

  public JdbcFailoverRepository repository() {
    return new JdbcFailoverRepository(
        database,
        lease.holder(),
        new PlaintextCipher(),
        new FixedInventory(cluster()),
        "here",
        cluster -> {},
        Batchers.on(database));
  }

  public EventEmitter emitter() {
    SystemTime time = new SystemTime();
    return new EventEmitter(events::add, new UuidV7(time, new SecureRandom()), time);
  }

  public AuditedDatabase auditedDatabase() {
    return new AuditedDatabase(database, eventStore, emitter());
  }

  public DefaultOperationService operationService() {
    return operationService(cluster());
  }

  public DefaultOperationService operationService(Cluster cluster) {
    return new DefaultOperationService(
        new FixedInventory(cluster),
        new OperationValidator(Set.of("cool-down")),
        (_, _, _, _) -> decision(predictedOutcome),
        new OperationStore(auditedDatabase()),
        new OperationReader(auditedDatabase()),
        emitter(),
        () -> {});
  }
}
