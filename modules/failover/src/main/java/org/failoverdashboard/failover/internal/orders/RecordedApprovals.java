package org.failoverdashboard.failover.internal.orders;

import static org.failoverdashboard.failover.internal.ledger.ControlSql.asking;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.SecondPerson;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.Approvals;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.failover.internal.orders.ApprovalStore.Asked;
import org.failoverdashboard.failover.internal.orders.OperationStore.Risk;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.text.Reasons;
import org.jspecify.annotations.Nullable;

/**
 * Asks second persons, and remembers what they said.
 *
 * <p>Invariant: nobody who stands behind an order approves it, and nobody approves a loss that is
 * greater than the one that was shown to them.
 */
public final class RecordedApprovals implements Approvals {
  private final OrderService orderService;
  private final OperationReader reader;
  private final ApprovalStore store;
  private final EventEmitter emitter;
  private final Runnable wake;

  /**
   * @param ordering decides without doing
   * @param wake tells, where this observer leads, that something may be carried out
   */
  public RecordedApprovals(
      OrderService orderService,
      OperationReader reader,
      ApprovalStore store,
      EventEmitter emitter,
      Runnable wake) {
    this.orderService = orderService;
    this.reader = reader;
    this.store = store;
    this.emitter = emitter;
    this.wake = wake;
  }

  @Override
  public List<Operation> waiting() {
    return asking(reader::awaitingApproval);
  }

  @Override
  public Assessment assess(UUID id, String who) {
    Operation operation = operation(id);
    return assess(operation, asked(id), who);
  }

  private Assessment assess(Operation operation, Asked asked, String who) {
    Decision decision = decideAgain(operation);
    Long now = Risk.of(decision).bytes();
    Operation.Approval approval = operation.approval();
    Long told = approval == null ? null : approval.bytesAtRisk();
    return new Assessment(
        operation, decision, now, isMore(now, told), asked.responsible().contains(who));
  }

  /** What is unknown may be anything. */
  private static boolean isMore(@Nullable Long now, @Nullable Long told) {
    return told != null && (now == null || now > told);
  }

  private Decision decideAgain(Operation operation) {
    OrderService.Request request =
        new OrderService.Request(
            operation.cluster(),
            operation.kind(),
            operation.target(),
            operation.lifts(),
            operation.reason());
    return orderService.wouldDecide(request, operation.orderedBy());
  }

  @Override
  public void approve(UUID id, Actor person, @Nullable Long seenBytes, @Nullable String given) {
    String reason = Reasons.required(given);
    Operation operation = operation(id);
    Asked asked = asked(id);
    Assessment now = assess(operation, asked, person.name());
    if (now.yours()) {
      throw new InventoryConflictException(
          "", "You stand behind this order; another person has to approve it.");
    }
    Risk risk = Risk.of(now.decision());
    if (isMore(risk.bytes(), seenBytes)) {
      throw new InventoryConflictException(
          "bytes_at_risk",
          "What would be lost has grown since you looked: " + risk.sentence() + ". Look again.");
    }
    DomainEvent told =
        emitter.event(
            operation.cluster(),
            "operation.approved",
            person,
            reason,
            Map.of(
                "operation", id.toString(),
                "bytes_at_risk", risk.bytes() == null ? "unknown" : risk.bytes(),
                "loss", risk.sentence()));
    asking(() -> {
      store.approve(id, asked.cluster(), person.name(), reason, risk, told);
      return id;
    });
    emitter.tell(told);
    wake.run();
  }

  @Override
  public void deny(UUID id, Actor by, @Nullable String given) {
    String reason = Reasons.required(given);
    Operation operation = operation(id);
    asked(id);
    DomainEvent told =
        emitter.event(
            operation.cluster(),
            "operation.denied",
            by,
            reason,
            Map.of("operation", id.toString()));
    asking(() -> {
      store.deny(id, by.name(), reason, told);
      return id;
    });
    emitter.tell(told);
  }

  /** Ends what nobody answered in time. To be called every second. */
  public void expire() throws SQLException {
    store.expire(this::expired).forEach(emitter::tell);
  }

  private DomainEvent expired(ApprovalStore.Expired expired) {
    return emitter.event(
        expired.cluster(),
        "operation.expired",
        Actor.rule(SecondPerson.RULE),
        "nobody approved it in time; nothing was done",
        Map.of("operation", expired.id().toString()));
  }

  private Operation operation(UUID id) {
    return asking(() -> reader.operation(id)).orElseThrow(() -> unknown(id));
  }

  private Asked asked(UUID id) {
    return asking(() -> store.asked(id)).orElseThrow(() -> unknown(id));
  }

  private static NotInInventoryException unknown(UUID id) {
    return new NotInInventoryException("No operation " + id + " waits for a second person.");
  }
}
