package org.failoverdashboard.failover.internal.emergency;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * One emergency failover, as stored in the {@link EmergencyJournal}. The component names are stored
 * data.
 *
 * @param term the term that the failover starts
 */
public record EmergencyRecord(
    UUID id,
    UUID incident,
    ClusterId cluster,
    long term,
    Instant startedAt,
    ManualFailoverRequest request,
    FormerPrimary former,
    Steps steps) {
  /** The replaced primary, as last observed. */
  public record FormerPrimary(NodeId node, String systemIdentifier, Lsn position, int timeline) {}

  /** The {@code primary_conninfo} that a standby had before it was detached. */
  public record Upstream(NodeId node, String conninfo) {}

  /**
   * @param candidate null until the intent to promote is recorded
   */
  public record Steps(
      Stage stage, List<Upstream> upstreams, @Nullable NodeId candidate, Lsn requiredPosition) {}

  public enum Stage {
    STARTED,
    /** The candidate was fenced or given an upstream, so the former primary may serve again. */
    CANCELED,
    PUBLISHED,
    AWAITING_STANDBY,
    COMPLETED
  }

  EmergencyRecord with(Steps next) {
    return new EmergencyRecord(id, incident, cluster, term, startedAt, request, former, next);
  }

  EmergencyRecord with(Stage stage) {
    return with(new Steps(stage, steps.upstreams(), steps.candidate(), steps.requiredPosition()));
  }

  boolean isPublished() {
    return steps.stage() != Stage.STARTED && steps.stage() != Stage.CANCELED;
  }

  /** Whether the candidate may have received the promotion request, and can still act on it. */
  boolean isPromotionPending() {
    return steps.stage() == Stage.STARTED && steps.candidate() != null;
  }

  /**
   * Whether the candidate needed approval, so that the operator chose to move the clients there.
   */
  boolean isApproved(Cluster current) {
    return Optional.ofNullable(steps.candidate())
        .flatMap(current::node)
        .filter(it -> current.needsApproval(it, former.node()))
        .isPresent();
  }

  /** The loss is unknown after an interruption, in which the former primary may have run. */
  FailoverProgress progress() {
    return new FailoverProgress(
        steps.candidate(),
        false,
        steps.upstreams().stream().collect(Collectors.toMap(Upstream::node, Upstream::conninfo)),
        false,
        new PromotionAssessment(steps.requiredPosition(), null));
  }

  public PreFailoverTopology topology(Cluster current) {
    return new PreFailoverTopology(
        current,
        former.node(),
        former.systemIdentifier(),
        former.position(),
        former.timeline(),
        SynchronousCommitConfig.UNKNOWN,
        true,
        request);
  }
}
