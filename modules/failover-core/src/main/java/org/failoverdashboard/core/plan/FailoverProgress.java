package org.failoverdashboard.core.plan;

import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The recorded progress of an unfinished failover.
 *
 * @param promoting the last node whose promotion was intended; null if none
 * @param fencing whether the former primary may have been fenced
 * @param upstreams the original upstream of each detached standby
 * @param heldBack whether the candidate has since been fenced and reattached
 * @param assessment what was stored with the intent to promote
 */
public record FailoverProgress(
    @Nullable NodeId promoting,
    boolean fencing,
    Map<NodeId, String> upstreams,
    boolean heldBack,
    PromotionAssessment assessment) {
  /** Nothing was done yet. */
  public static final FailoverProgress NONE = new FailoverProgress(null, false, Map.of());

  public FailoverProgress {
    upstreams = Map.copyOf(upstreams);
  }

  public FailoverProgress(
      @Nullable NodeId promotingNode, boolean fencing, Map<NodeId, String> upstreams) {
    this(promotingNode, fencing, upstreams, false);
  }

  public FailoverProgress(
      @Nullable NodeId promotingNode,
      boolean fencing,
      Map<NodeId, String> upstreams,
      boolean heldBack) {
    this(promotingNode, fencing, upstreams, heldBack, PromotionAssessment.UNKNOWN);
  }

  /** See {@link PromotionAssessment#checkedAgainst}. */
  public FailoverProgress checkedAgainst(
      PreFailoverTopology topology, ClusterObservations observations) {
    return promoting == null
        ? this
        : new FailoverProgress(
            promoting,
            fencing,
            upstreams,
            heldBack,
            assessment.checkedAgainst(topology, promoting, upstreams.keySet(), observations));
  }

  /**
   * Returns a copy without the intent to promote, for a promotion that provably will not happen.
   */
  public FailoverProgress withoutPromotion() {
    return new FailoverProgress(null, fencing, upstreams);
  }

  public Optional<NodeId> promotingNode() {
    return Optional.ofNullable(promoting);
  }
}
