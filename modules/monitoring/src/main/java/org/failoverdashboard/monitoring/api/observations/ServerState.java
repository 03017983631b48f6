package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The role, WAL position and replication settings of a PostgreSQL server, read by one probe.
 *
 * @param inRecovery {@code pg_is_in_recovery()}: true on a standby
 * @param timeline the timeline that it writes, or that it has requested as a standby; see {@link
 *     TimelineProof}
 * @param position on a primary {@code pg_current_wal_lsn()}; on a standby the later of its flush
 *     and replay positions
 * @param replayed on a standby {@code pg_last_wal_replay_lsn()}; on a primary its position
 * @param receiver the WAL receiver; null if none is running
 * @param senders one for each standby that streams from this server
 * @param readOnly whether {@code default_transaction_read_only} is on for all roles; a session can
 *     still override it
 * @param synchronousStandbyNames the setting; empty for asynchronous replication
 * @param synchronousCommit {@code synchronous_commit} for a new session; {@link
 *     ServerSettingsSql#UNREADABLE_VALUE} if it cannot be read
 * @param replayPaused whether WAL replay is paused
 * @param hasUpstream false on a detached standby, whose {@code primary_conninfo} is empty; true if
 *     that cannot be read
 * @param systemIdentifier shared by all physical copies of a database cluster
 * @param versionNumber {@code server_version_num}, such as 180006
 * @param serverClock the server's wall clock at the probe
 * @param startedAt when the postmaster started
 * @param roundTrip the duration of the probe
 * @param receiverName the {@code application_name} of its WAL receiver; null if unknown
 * @param recovery the replay progress; null on a primary
 * @param exempt the roles, databases and subscriptions whose commits do not wait for a standby to
 *     flush, named as in {@code ALTER}; null if not queried
 * @param waitsSince the position at which a primary's current synchronous settings were first seen;
 *     earlier commits may be on no standby. Null once enough standbys have confirmed it
 * @param startPosition an upper bound of where a primary's WAL ended when it started; null on a
 *     standby, or if unknown
 */
public record ServerState(
    boolean inRecovery,
    int timeline,
    Lsn position,
    Lsn replayed,
    @Nullable Receiver receiver,
    List<Sender> senders,
    boolean readOnly,
    String synchronousStandbyNames,
    String synchronousCommit,
    boolean replayPaused,
    boolean hasUpstream,
    String systemIdentifier,
    int versionNumber,
    Instant serverClock,
    Instant startedAt,
    Duration roundTrip,
    @Nullable String receiverName,
    @Nullable ReplayProgress recovery,
    @Nullable List<String> exempt,
    @Nullable Lsn waitsSince,
    @Nullable Lsn startPosition) {

  /** The levels at which a commit waits for a standby at all (PostgreSQL manual, 19.5.1). */
  private static final Set<String> SYNCHRONOUS_COMMIT_LEVELS =
      Set.of("on", "remote_apply", "remote_write");

  public ServerState {
    senders = List.copyOf(senders);
  }

  /** Creates a state without a start position. */
  public ServerState(
      boolean inRecovery,
      int timeline,
      Lsn position,
      Lsn replayed,
      @Nullable Receiver receiver,
      List<Sender> senders,
      boolean readOnly,
      String synchronousStandbyNames,
      String synchronousCommit,
      boolean replayPaused,
      boolean hasUpstream,
      String systemIdentifier,
      int versionNumber,
      Instant serverClock,
      Instant startedAt,
      Duration roundTrip,
      @Nullable String receiverName,
      @Nullable ReplayProgress recovery,
      @Nullable List<String> exempt,
      @Nullable Lsn waitsSince) {
    this(
        inRecovery,
        timeline,
        position,
        replayed,
        receiver,
        senders,
        readOnly,
        synchronousStandbyNames,
        synchronousCommit,
        replayPaused,
        hasUpstream,
        systemIdentifier,
        versionNumber,
        serverClock,
        startedAt,
        roundTrip,
        receiverName,
        recovery,
        exempt,
        waitsSince,
        null);
  }

  public ServerIdentity identity() {
    return new ServerIdentity(systemIdentifier, startedAt);
  }

  /** Returns the senders except that of the lease gate, which stores no WAL. */
  public List<Sender> sendersWithoutGate() {
    return senders.stream().filter(sender -> !GatedList.isGate(sender.name())).toList();
  }

  /** Returns the senders of the synchronous standbys that are streaming. */
  public List<Sender> synchronousSenders() {
    return senders.stream()
        .filter(sender -> sender.synchronous() && sender.state().equals("streaming"))
        .toList();
  }

  /** Whether this is a primary with fewer streaming synchronous standbys than its commits need. */
  public boolean commitsLackStandbys() {
    return !inRecovery
        && SYNCHRONOUS_COMMIT_LEVELS.contains(synchronousCommit)
        && synchronousSenders().size() < SynchronousSetting.of(synchronousStandbyNames).needed();
  }

  /** Returns null on a primary, or if the control file proves the timeline. */
  public @Nullable TimelineProof timelineProof() {
    return recovery == null ? null : recovery.timelineProof();
  }

  /** Whether its position counts for health, read routing, promotion and the loss estimate. */
  public boolean hasProvenHistory() {
    return TimelineProof.statusOf(timelineProof()).counts();
  }

  /** See {@link TimelineProof.Status#DIVERGED}. */
  public boolean hasDiverged() {
    return TimelineProof.statusOf(timelineProof()) == TimelineProof.Status.DIVERGED;
  }

  /** Returns the latest timeline that it is known to have written or replayed. */
  public int provenTimeline() {
    TimelineProof proof = timelineProof();
    return proof == null || proof.status().counts() ? timeline : proof.recordedTimeline();
  }

  /** Whether it streams WAL that continues its own. */
  public boolean replicates() {
    return receiver != null && receiver.streaming() && hasProvenHistory();
  }

  ServerState withTimelineProof(@Nullable TimelineProof proof) {
    return recovery == null
        ? this
        : copyWith(timeline, receiverName, recovery.withTimelineProof(proof), exempt, waitsSince);
  }

  /**
   * Completes this state from the previous one.
   *
   * <p>A standby without a WAL receiver may report only the timeline of its last restartpoint,
   * although a running server never returns to an earlier timeline. Its highest position is kept
   * unless it follows a later timeline. Its application name is kept when no setting reveals it, as
   * when it is detached or uses a service file.
   */
  ServerState mergeWithPrevious(ServerState before) {
    boolean sameServerRun = inRecovery && before.startedAt.equals(startedAt);
    int knownTimeline = sameServerRun ? Math.max(timeline, before.provenTimeline()) : timeline;
    // A rewind discards the WAL of a diverged standby, which must not look like a loss.
    Lsn previousHeldLsn =
        before.recovery == null || before.hasDiverged() ? Lsn.ZERO : before.recovery.held();
    ReplayProgress progress = recovery;
    if (progress != null && before.systemIdentifier.equals(systemIdentifier)) {
      progress =
          progress
              .withEarlierPosition(knownTimeline <= before.timeline ? previousHeldLsn : Lsn.ZERO)
              .withTimelineProof(
                  knownTimeline > timeline
                      ? before.timelineProof()
                      : TimelineProof.merge(before, sameServerRun, timeline, progress));
    }
    boolean expectsReceiver = inRecovery && hasUpstream;
    return copyWith(
        knownTimeline,
        (expectsReceiver && receiverName != null) || before.receiverName == null
            ? receiverName
            : before.receiverName,
        progress,
        exempt == null ? before.exempt : exempt,
        synchronousSince(before));
  }

  /** Marks this as the first known state, whose synchronous settings may have just changed. */
  ServerState asFirstState() {
    return copyWith(timeline, receiverName, recovery, exempt, synchronousSince(null));
  }

  private ServerState copyWith(
      int newTimeline,
      @Nullable String name,
      @Nullable ReplayProgress newRecovery,
      @Nullable List<String> exemptOwners,
      @Nullable Lsn syncStartLsn) {
    return new ServerState(
        inRecovery,
        newTimeline,
        position,
        replayed,
        receiver,
        senders,
        readOnly,
        synchronousStandbyNames,
        synchronousCommit,
        replayPaused,
        hasUpstream,
        systemIdentifier,
        versionNumber,
        serverClock,
        startedAt,
        roundTrip,
        name,
        newRecovery,
        exemptOwners,
        syncStartLsn,
        startPosition);
  }

  /**
   * A standby that is made synchronous while catching up lacks earlier commits until it is
   * streaming (PostgreSQL manual, 26.2.8.4). Fencing does not count as a change of settings,
   * because a fenced server acknowledges nothing.
   *
   * @param before null if there is no previous state
   */
  private @Nullable Lsn synchronousSince(@Nullable ServerState before) {
    if (inRecovery) {
      return null;
    }
    boolean settingChanged =
        before == null
            || before.inRecovery
            || !coversStandbysOf(before)
            || !synchronousCommit.equals(before.synchronousCommit);
    boolean fenced =
        ManagedStandbyNames.isFence(synchronousStandbyNames)
            || (before != null && ManagedStandbyNames.isFence(before.synchronousStandbyNames));
    Lsn previousLsn = before == null ? null : before.waitsSince;
    Lsn syncStartLsn = settingChanged && !fenced ? position : previousLsn;
    return syncStartLsn == null || areCommitsConfirmedUpTo(syncStartLsn) ? null : syncStartLsn;
  }

  /** A list that only gains standbys still names enough of those that hold each earlier commit. */
  private boolean coversStandbysOf(ServerState before) {
    if (synchronousStandbyNames.equals(before.synchronousStandbyNames)) {
      return true;
    }
    SynchronousSetting earlier = SynchronousSetting.of(before.synchronousStandbyNames);
    SynchronousSetting current = SynchronousSetting.of(synchronousStandbyNames);
    return current.needed() == earlier.needed()
        && !earlier.anyReceiver()
        && current.names().containsAll(earlier.names());
  }

  private boolean areCommitsConfirmedUpTo(Lsn end) {
    long confirmingCount =
        synchronousSenders().stream()
            .filter(sender -> sender.flushed().compareTo(end) >= 0)
            .count();
    return confirmingCount >= SynchronousSetting.of(synchronousStandbyNames).needed();
  }

  /**
   * A row of {@code pg_stat_wal_receiver} (PostgreSQL manual, 27.2.6).
   *
   * @param status {@code streaming}, {@code waiting} and so on, or {@link #CONNECTING} if the view
   *     does not show the receiver yet
   * @param host the upstream host
   * @param timeline {@code received_tli}
   * @param lastMessageAge the age of the last message from the sender; null before the first
   * @param lastMessageAt the server's time of that message; used only to detect a newer one,
   *     because clocks can jump
   */
  public record Receiver(
      String status,
      @Nullable String host,
      int port,
      int timeline,
      @Nullable Duration lastMessageAge,
      @Nullable Instant lastMessageAt) {
    /**
     * SQL for the application name in {@code pg_stat_wal_receiver.conninfo}. After connecting, that
     * column lists the effective options, including those of a service, unquoted and separated by
     * spaces (libpqwalreceiver.c, {@code libpqrcv_get_conninfo}). The name therefore ends at the
     * next option. A leading alternation would make the whole pattern greedy (PostgreSQL manual,
     * 9.7.3.5).
     *
     * <p>After a timeline switch, PostgreSQL 15.18 shows {@code primary_conninfo} verbatim instead
     * (walreceiverfuncs.c, {@code RequestXLogStreaming}), without the database and fallback name
     * that the receiver adds.
     */
    public static final String NAME =
        """
        case when ' ' || conninfo ~ ' dbname=replication .*fallback_application_name='
               and conninfo !~ 'application_name='''
          then coalesce(substring(' ' || conninfo from ' application_name=(.*?)(?: [a-z_]+=|$)'),
            substring(' ' || conninfo from ' fallback_application_name=(.*?)(?: [a-z_]+=|$)'))
          when conninfo <> '' then %s end\
        """
            .formatted(nameBy("conninfo"));

    /** {@link #status} of a receiver process that is about to connect. */
    public static final String CONNECTING = "connecting";

    /**
     * Returns SQL for a receiver's name: the {@code application_name} of its connection string,
     * else {@code cluster_name}, else {@code walreceiver} (walreceiver.c, {@code WalReceiverMain}).
     * The password never leaves the server.
     *
     * <p>The value is null if the name may come from a service file, which only the server can read
     * (PostgreSQL manual, 34.17).
     *
     * <p>The last occurrence wins. In a URI, percent-encoded printable ASCII is decoded by way of
     * JSON escapes. Other bytes stay encoded: PostgreSQL does not keep them in a name, and an
     * invalid sequence would fail the probe.
     *
     * @param conninfoSql SQL for the connection string as configured
     */
    public static String nameBy(String conninfoSql) {
      return """
      (select coalesce(
                case when upstream ~ '^postgres(ql)?://'
                  then regexp_replace(
                    to_json(substring(tail from '^application_name=([^&]+)'))::text,
                    '%%([2-7][0-9A-Fa-f])', '\\\\u00\\1', 'g')::json #>> '{}'
                  else regexp_replace(coalesce(
                    substring(tail from '^application_name=\\s*''((?:[^''\\\\]|\\\\.)+)'''),
                    substring(tail from '^application_name=\\s*((?:[^''\\s\\\\]|\\\\.)+)')),
                    '\\\\(.)', '\\1', 'g') end,
                case when upstream ~ '\\mservice\\s*=' then null
                  when current_setting('cluster_name') <> '' then current_setting('cluster_name')
                  when upstream <> '' then 'walreceiver' end)
       from (select upstream,
                    regexp_replace(upstream, '^.*\\mapplication_name\\s*=', 'application_name=') as tail
             from (select %s::text) written(upstream)) split)\
      """
          .formatted(conninfoSql);
    }

    /** Returns a receiver whose process is running but not yet connected. */
    public static Receiver connecting() {
      return new Receiver(CONNECTING, null, 0, 0, null, null);
    }

    /** Whether the connection attempt is still in progress. */
    public boolean isConnecting() {
      return status.equals(CONNECTING);
    }

    public boolean streaming() {
      return status.equals("streaming");
    }

    /** Returns the upstream address; null if it is not reported. */
    public @Nullable HostPort from() {
      return host == null || host.isBlank() || port < 1 ? null : new HostPort(host, port);
    }
  }

  /**
   * A row of {@code pg_stat_replication} (PostgreSQL manual, 27.2.4).
   *
   * @param name the standby's {@code application_name}
   * @param syncState {@code async}, {@code potential}, {@code sync} or {@code quorum}
   * @param writeLag {@code write_lag}: from flushing WAL here to hearing that the standby has it,
   *     so never less than a round trip between the two; null while nothing is written
   */
  public record Sender(
      String name,
      String state,
      String syncState,
      Lsn sent,
      Lsn written,
      Lsn flushed,
      Lsn replayed,
      @Nullable Duration writeLag) {
    public boolean synchronous() {
      return syncState.equals("sync") || syncState.equals("quorum");
    }
  }
}
