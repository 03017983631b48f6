package org.failoverdashboard.regions.api.policy;

import java.time.Duration;
import java.util.List;

/**
 * The monitoring and failover settings of one cluster. {@link PolicyField} has the defaults and
 * limits.
 *
 * @param automaticFailover if false, a dead primary raises an alert and only an operator replaces
 *     it
 * @param silenceLimit how long a primary must be unresponsive before it can be declared dead
 * @param observersRequired how many instances must agree that the primary is unusable
 * @param maxLossBytes how much WAL an automatic failover may lose when no synchronous quorum rules
 *     out a loss; 0 allows none
 * @param coolDown the minimum time between a failover and the next automatic one
 * @param warmUp the minimum time between the start of an instance and an automatic failover
 * @param probeInterval how often each node is probed
 * @param lagWarning the replay lag from which a standby is shown as lagging
 * @param regionOrder region codes, the preferred first; unlisted regions come last
 * @param writeProbeInterval how often a test write is made on the primary; zero disables it
 * @param writeStallLimit how long a write may take before writes count as stalled
 * @param onWritesStalled the response when the primary responds but writes are stalled
 * @param onSilenceWithoutQuorum the response to an unresponsive primary whose commits cannot be
 *     stopped by detaching its standbys
 * @param drillsAllowed whether operators may run drills
 * @param slotLimitBytes how much WAL a slot may retain for an unavailable standby before it is
 *     dropped; 0 means no limit
 * @param approvalRequired whether a manual failover that can lose data needs a second user's
 *     approval
 * @param approvalMinutes how long such a request waits before it expires
 * @param objectivePercent the availability target; used in reports only
 * @param keepRawDays retention of raw samples, if longer than the installation's; otherwise 0
 * @param keepMinutesDays the same for per-minute aggregates
 * @param keepHoursDays the same for hourly aggregates
 * @param home when to fail back to the preferred region: {@code never}, {@code ask}, or a {@link
 *     DailyWindow} window
 * @param profile supplies the defaults of {@code silenceLimit}, {@code shutdownGrace} and {@code
 *     dataLossDelay}
 * @param shutdownGrace how long to wait for the primary to return after an orderly shutdown
 * @param dataLossDelay how long to wait for the primary to return if a failover may lose data
 * @param synchronousGoal the goal for which {@code synchronous_standby_names} is maintained
 * @param onNoStandby what the primary does while no standby meets that goal
 * @param preserveLogicalSlots whether logical slots are kept on the standbys, and a switchover that
 *     would lose one needs an override
 * @param walRetentionBytes the {@code wal_keep_size} for nodes on which no user has set it; 0 sets
 *     none
 * @param evacuateAfter how long the primary's region must be degraded before an automatic
 *     switchover; zero disables it
 * @param otherDomains whether a standby outside the primary's failure domain needs approval
 * @param maxBackupAge how old the last backup may be; zero disables the check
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
    FailureResponse onWritesStalled,
    FailureResponse onSilenceWithoutQuorum,
    boolean drillsAllowed,
    long slotLimitBytes,
    boolean approvalRequired,
    int approvalMinutes,
    double objectivePercent,
    int keepRawDays,
    int keepMinutesDays,
    int keepHoursDays,
    String home,
    TimingProfile profile,
    Duration shutdownGrace,
    Duration dataLossDelay,
    SynchronousGoal synchronousGoal,
    NoStandbyAction onNoStandby,
    boolean preserveLogicalSlots,
    long walRetentionBytes,
    Duration evacuateAfter,
    OtherDomains otherDomains,
    Duration maxBackupAge) {

  /**
   * The defaults with the fastest profile. They also complete stored policies that predate a field.
   */
  public static final Policy FASTEST = TimingProfile.FASTEST.applyTo(PolicyField.defaultPolicy());

  /** The policy of a new cluster. */
  public static final Policy DEFAULT =
      TimingProfile.BALANCED
          .applyTo(FASTEST)
          .with(PolicyField.PRESERVE_LOGICAL_SLOTS, true)
          .with(PolicyField.WAL_RETENTION_BYTES, 2L << 30);

  public Policy {
    regionOrder = List.copyOf(regionOrder);
  }

  public Duration approval() {
    return Duration.ofMinutes(approvalMinutes);
  }

  /** Returns a copy with one field changed. The value has the type used in documents. */
  public Policy with(PolicyField field, Object value) {
    return field.withValue(this, value);
  }

  /** Whether Failover Dashboard chooses the synchronous standbys. */
  public boolean managesSynchronousStandbys() {
    return synchronousGoal != SynchronousGoal.NONE;
  }

  /** Whether {@link #maxLossBytes} is enforced on commits, instead of estimated after a failure. */
  public boolean enforcesLossLimit() {
    return synchronousGoal == SynchronousGoal.BOUNDED;
  }

  /** Returns the loss that a failover may accept if only its lower bound is known. */
  public long estimatedLossLimit() {
    return enforcesLossLimit() ? 0 : maxLossBytes;
  }

  /** Whether the synchronous goal is suspended while no standby meets it. */
  public boolean continuesWithoutStandby() {
    return managesSynchronousStandbys() && onNoStandby == NoStandbyAction.CONTINUE;
  }
}
