package org.failoverdashboard.regions.api.policy;

import java.time.Duration;
import java.util.List;

/**
 * What a cluster's owner wants done, and when. Every limit has a unit in its name or its type;
 * defaults and bounds stand at {@link PolicyField}.
 *
 * @param automaticFailover false: a dead primary is diagnosed and alerted, never replaced without
 *     an operator
 * @param silenceLimit how long a primary that neither answers nor refuses must be silent before it
 *     may be called dead
 * @param observersRequired how many observers must agree that the primary is unusable
 * @param maxLossBytes how many bytes of WAL may be lost by an automatic failover of a cluster whose
 *     loss cannot be excluded by synchronous quorum; 0 refuses any
 * @param coolDown no automatic failover within this time after the last one
 * @param warmUp no automatic failover within this time after the observer's start
 * @param probeInterval how often each node is probed
 * @param lagWarning replay lag from which a standby is shown as lagging
 * @param regionOrder region codes, the preferred first; regions not named come last
 * @param writeProbeInterval how often a small write is made on the primary to see that writes come
 *     through; zero for never
 * @param writeStallLimit how long writes may take, or wait for synchronous standbys, before they
 *     are called stalled
 * @param onWritesStalled what is done when the primary answers and its writes do not come through
 * @param onSilenceWithoutQuorum what is done about a primary that fell silent, so that it may still
 *     serve clients of its own, while the standbys that can be cut form no quorum to stop it
 * @param drillsAllowed true: incidents may be caused on purpose, by an order
 * @param slotLimitBytes how much WAL a replication slot may keep for a standby that is away before
 *     it is dropped, so that it fills no disk; 0 for any amount
 * @param approvalRequired true: a failover that somebody orders and that can lose data waits for
 *     the approval of another person; automatic failover never waits for anybody
 * @param approvalMinutes so long it waits before it is not done at all
 * @param objectivePercent for which share of the time the cluster should take writes; reports
 *     measure it against this, and nothing is decided by it
 * @param keepRawDays how long the cluster's samples are kept as they were taken, where that is
 *     longer than the installation keeps all; 0 for no longer
 * @param keepMinutesDays so for what they add up to over minutes
 * @param keepHoursDays so for hours
 * @param home what is done when the primary stands in a region that {@code regionOrder} names after
 *     another one of the cluster's: {@code never} anything, {@code ask} somebody, or a switchover
 *     back within {@link DailyHours}
 */
public record Policy(
    boolean automaticFailover,
    Duration silenceLimit,
    int observersRequired,
    long maxLossBytes,
    Duration coolDown,
    Duration warmUp,
    Duration probeInterval,
    Duration lagWarning,
    List<String> regionOrder,
    Duration writeProbeInterval,
    Duration writeStallLimit,
    Response onWritesStalled,
    Response onSilenceWithoutQuorum,
    boolean drillsAllowed,
    long slotLimitBytes,
    boolean approvalRequired,
    int approvalMinutes,
    double objectivePercent,
    int keepRawDays,
    int keepMinutesDays,
    int keepHoursDays,
    String home) {

  public static final Policy DEFAULT = PolicyField.standard();

  public Policy {
    regionOrder = List.copyOf(regionOrder);
  }

  public Duration approval() {
    return Duration.ofMinutes(approvalMinutes);
  }

  /** A copy with one field changed, given as documents give it. */
  public Policy with(PolicyField field, Object value) {
    return field.in(this, value);
  }
}
