package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.ApprovalRule;
import org.failoverdashboard.core.domain.DecisionDigest;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.internal.operations.OperationStore.Risk;
import org.failoverdashboard.failover.internal.operations.OperationValidator.Checked;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/** Validates and stores requested operations, and reads their results. */
@SingletonBean
public record DefaultOperationService(
    Inventory inventory,
    OperationValidator validator,
    Preview preview,
    OperationStore store,
    OperationReader reader,
    EventEmitter emitter,
    Dispatcher dispatcher)
    implements OperationService {
  /** After every id there will ever be. */
  private static final UUID MAX_UUID = new UUID(-1, -1);

  /** Dispatches pending operations if this instance is the leader. */
  @FunctionalInterface
  public interface Dispatcher {
    void dispatchNow();
  }

  /** Computes a decision as a dry run. */
  @FunctionalInterface
  public interface Preview {
    Decision decide(Cluster cluster, Request request, Checked checked, Actor actor);
  }

  @Inject
  public DefaultOperationService {}

  @Override
  public DryRun preview(Request request, Actor actor) {
    Cluster cluster = requireCluster(request);
    return decide(request, cluster, validateRequest(request, cluster), actor);
  }

  private DryRun decide(Request request, Cluster cluster, Checked checked, Actor actor) {
    Decision decision = preview.decide(cluster, request, checked, actor);
    return new DryRun(
        decision, DecisionDigest.of(cluster, request.kind().name(), request.target(), decision));
  }

  @Override
  public UUID submit(
      Request request, Actor actor, Set<String> responsibleUsers, @Nullable String idempotencyKey) {
    try {
      return submit(
          request,
          new IdempotentRequest(actor, idempotencyKey, digest(request)),
          responsibleUsers,
          null);
    } catch (ControlDatabaseException failure) {
      throw request.kind() == Operation.Kind.FAILOVER ? withManualProcedure(failure) : failure;
    }
  }

  /** Submits an operation of a workflow, on behalf of the user who started the workflow. */
  public Submission submitFor(
      OperationParent parent, Request request, Actor actor, Set<String> responsible) {
    return Submission.of(() ->
        submit(request, new IdempotentRequest(actor, null, digest(request)), responsible, parent));
  }

  private UUID submit(
      Request request,
      IdempotentRequest idempotency,
      Set<String> responsibleUsers,
      @Nullable OperationParent parent) {
    // This comes first, because a repeated request may no longer be valid.
    Optional<UUID> existingId = store.findDuplicate(request, idempotency, parent);
    if (existingId.isPresent()) {
      return existingId.get();
    }
    Cluster cluster = requireCluster(request);
    Checked checked = validateRequest(request, cluster);
    boolean mayNeedApproval =
        request.kind() == Operation.Kind.FAILOVER && cluster.policy().approvalRequired();
    Risk risk = null;
    if (mayNeedApproval || request.previewDigest() != null) {
      DryRun now = decide(request, cluster, checked, idempotency.by());
      if (request.previewDigest() != null && !request.previewDigest().equals(now.previewDigest())) {
        // A concurrent copy of this request may have caused the change.
        return store
            .findDuplicate(request, idempotency, parent)
            .orElseThrow(() -> new PreviewOutdatedException("Cluster " + cluster.name()));
      }
      if (mayNeedApproval && ApprovalRule.needed(cluster.policy(), now.decision())) {
        risk = Risk.fromDecision(now.decision());
      }
    }
    UUID id = emitter.newId();
    UUID storedId =
        store.record(
            new OperationStore.Entry(
                id, cluster, request, checked, idempotency, responsibleUsers, parent, risk),
            createEvents(id, request, cluster, checked, idempotency.by(), risk));
    dispatcher.dispatchNow();
    return storedId;
  }

  /**
   * The target of a switchover may be another cluster, where their manager can change their roles.
   */
  private Checked validateRequest(Request request, Cluster cluster) {
    Cluster successor =
        Optional.ofNullable(request.target())
            .filter(_ -> request.kind() == Operation.Kind.SWITCHOVER)
            .filter(name -> cluster.node(name).isEmpty())
            .flatMap(inventory::cluster)
            .filter(other -> !other.id().equals(cluster.id()))
            .filter(other ->
                inventory.hasPatroni(cluster.id())
                    || (inventory.cloudNativePg(cluster.id()).isPresent()
                        && inventory.cloudNativePg(other.id()).isPresent()))
            .orElse(null);
    if (successor == null) {
      return validator.validate(request, cluster);
    }
    Request requestWithoutTarget =
        new Request(request.cluster(), request.kind(), null, request.overrides(), request.reason());
    return new Checked(
        Optional.empty(), successor, validator.validate(requestWithoutTarget, cluster).reason());
  }

  @Override
  public Optional<Operation> operation(UUID id) {
    return reader.operation(id);
  }

  @Override
  public List<Operation> page(@Nullable UUID before, int limit) {
    return reader.listBefore(before == null ? MAX_UUID : before, limit);
  }

  @Override
  public List<Operation> pageOf(Set<String> clusters, @Nullable UUID before, int limit) {
    return reader.listForClustersBefore(clusters, before == null ? MAX_UUID : before, limit);
  }

  private Cluster requireCluster(Request request) {
    return inventory
        .cluster(request.cluster())
        .orElseThrow(
            () -> new NotInInventoryException("There is no cluster " + request.cluster() + "."));
  }

  /** A failover is urgent, so its error explains the manual procedure. */
  private static ControlDatabaseException withManualProcedure(ControlDatabaseException failure) {
    return new ControlDatabaseException(
        "The control database is unavailable, so no failover can start. If you cannot"
            + " wait, make sure that the former primary is stopped, then promote a standby"
            + " manually with pg_promote() or, under Patroni, patronictl failover. Load"
            + " balancers are routed to the new primary, and the change is recorded later.",
        failure);
  }

  private List<DomainEvent> createEvents(
      UUID id,
      Request request,
      Cluster cluster,
      Checked checked,
      Actor actor,
      @Nullable Risk risk) {
    DomainEvent requestedEvent =
        emitter.event(
            id,
            cluster.name(),
            "operation.ordered",
            actor,
            checked.reason(),
            Map.of(
                "operation", id.toString(),
                "kind", request.kind().name(),
                "target", request.target() == null ? "" : request.target(),
                "lifts", request.overrides()));
    if (risk == null) {
      return List.of(requestedEvent);
    }
    DomainEvent approvalEvent =
        emitter.event(
            cluster.name(),
            "operation.awaits_approval",
            Actor.rule(ApprovalRule.RULE),
            "the policy requires a second user's approval: " + risk.sentence(),
            Map.of("operation", id.toString(), "loss", risk.sentence()));
    return List.of(requestedEvent, approvalEvent);
  }

  private static String digest(Request request) {
    List<String> digestParts =
        List.of(
            request.kind().name(),
            request.cluster(),
            String.valueOf(request.target()),
            request.overrides().stream().sorted().toList().toString(),
            String.valueOf(request.reason()));
    return HexFormat.of().formatHex(Sha256.of(digestParts.toString()));
  }
}
