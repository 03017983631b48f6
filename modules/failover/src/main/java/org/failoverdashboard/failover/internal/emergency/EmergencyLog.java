package org.failoverdashboard.failover.internal.emergency;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.domain.EmergencyRules;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.failover.internal.emergency.EmergencyRecord.Stage;
import org.failoverdashboard.failover.internal.emergency.EmergencyRecord.Steps;
import org.failoverdashboard.failover.internal.emergency.EmergencyRecord.Upstream;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Records a failover's steps in the local journal. No lease excludes other instances, so the
 * servers are probed again before the promotion.
 */
final class EmergencyLog implements FailoverLog {
  private final EmergencyContext context;
  private EmergencyRecord entry;
  private @Nullable DataLoss loss;

  EmergencyLog(EmergencyContext context, EmergencyRecord entry) {
    this.context = context;
    this.entry = entry;
  }

  EmergencyRecord entry() {
    return entry;
  }

  /**
   * The failover withdraws its estimate if the new primary did not replay all WAL, so the loss
   * counts as excluded only at the publication.
   */
  String describeLoss() {
    return loss == null ? "unknown" : loss.describe();
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    // A later attempt repeats the other steps, so it needs no record of them.
    if (steps.containsKey(FailoverStep.UNFENCE) && entry.isPromotionPending()) {
      save(entry.with(Stage.CANCELED));
    }
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    Map<NodeId, String> all = new HashMap<>(entry.progress().upstreams());
    upstreams.forEach((node, conninfo) -> all.putIfAbsent(node.id(), conninfo));
    save(
        entry.with(
            new Steps(
                Stage.STARTED,
                all.entrySet().stream()
                    .map(it -> new Upstream(it.getKey(), it.getValue()))
                    .toList(),
                null,
                Lsn.ZERO)));
  }

  @Override
  public void recordPromotionIntent(
      FailoverClaim claim, Map<FailoverStep, List<Node>> steps, PromotionAssessment assessment)
      throws FailoverLogException {
    NodeId candidate = Objects.requireNonNull(steps.get(FailoverStep.PROMOTE)).getFirst().id();
    if (entry.steps().candidate() == null) {
      rejectOtherPromotion(claim.topology().cluster(), candidate);
      loss = assessment.loss();
      save(
          entry.with(
              new Steps(
                  Stage.STARTED,
                  entry.steps().upstreams(),
                  candidate,
                  assessment.requiredPosition())));
    }
  }

  /** Stops without a rollback, which would point the other primary's standbys to the former one. */
  private void rejectOtherPromotion(Cluster cluster, NodeId candidate) throws FailoverLogException {
    try {
      Optional<String> conflict =
          EmergencyRules.otherPromotion(context.freshSnapshot(cluster), candidate);
      if (conflict.isPresent()) {
        throw new FailoverLogException(FailoverLogException.Kind.NOT_LEADING, conflict.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING, "the instance is stopping", e);
    }
  }

  @Override
  public String lastUpstream(Node standby) {
    try {
      String recorded = entry.progress().upstreams().get(standby.id());
      return recorded == null ? context.repository().lastUpstream(standby) : recorded;
    } catch (FailoverLogException notCached) {
      return "";
    }
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean lossless)
      throws FailoverLogException {
    if (!lossless && loss != null && !loss.isAtRisk()) {
      loss = null;
    }
    save(entry.with(Stage.PUBLISHED));
    context.monitoring().setEmergencyPrimary(entry.cluster(), primary.id());
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    save(entry.with(Stage.AWAITING_STANDBY));
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    if (entry.steps().stage() == Stage.PUBLISHED) {
      save(entry.with(Stage.COMPLETED));
    }
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    save(entry.with(new Steps(Stage.STARTED, List.of(), null, Lsn.ZERO)));
  }

  private void save(EmergencyRecord next) throws FailoverLogException {
    try {
      context.journal().save(next);
      entry = next;
    } catch (IOException failure) {
      throw new FailoverLogException(
          FailoverLogException.Kind.UNAVAILABLE,
          "cannot write to the data directory: " + failure.getMessage(),
          failure);
    }
  }
}
