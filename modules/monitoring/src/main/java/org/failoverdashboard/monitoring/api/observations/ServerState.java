package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * What a server says of itself in one round trip.
 *
 * @param inRecovery {@code pg_is_in_recovery()}: true on a standby
 * @param timeline of a primary the one it writes, of a standby the one it replays
 * @param position on a primary {@code pg_current_wal_lsn()}; on a standby the end of what it has
 *     received and flushed or replayed, whichever is later
 * @param replayed on a standby {@code pg_last_wal_replay_lsn()}; on a primary its position
 * @param receiver the standby's WAL receiver; null when none runs or on a primary
 * @param senders one for each standby that streams from this server
 * @param readOnly {@code default_transaction_read_only} is on, and for everybody: nothing writes
 *     unless it insists
 * @param synchronousStandbyNames the setting as it stands; empty when commits wait for nobody
 * @param synchronousCommit the setting {@code synchronous_commit} as it stands for a new session;
 *     {@link ServerSettings#UNREAD} where that cannot be read
 * @param replayPaused replay was paused on this standby
 * @param hasUpstream false on a standby whose {@code primary_conninfo} is empty: it was cut, and is
 *     not meant to receive anything; true wherever that cannot be read
 * @param systemIdentifier tells copies of one database from strangers
 * @param versionNumber {@code server_version_num}, such as 180006
 * @param serverClock the server's wall clock when it answered
 * @param startedAt when the postmaster started
 * @param roundTrip how long the answer took
 * @param receiverName the name under which its WAL receiver reports to a primary, which {@code
 *     synchronous_standby_names} and {@code pg_stat_replication} know it by; null where it does not
 *     tell
 * @param recovery of a standby; null on a primary
 * @param exempt of a primary whose commits do not wait for a standby's disk, whatever {@code
 *     synchronousCommit} is: roles, databases and subscriptions as {@code ALTER} names them; null
 *     where that was not asked
 * @param waitsSince of a primary from where on its commits wait as they do now, as long as too few
 *     standbys have confirmed all from before: that may have been acknowledged without them. Null
 *     where they have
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
    @Nullable Recovery recovery,
    @Nullable List<String> exempt,
    @Nullable Lsn waitsSince) {

  /** The levels at which a commit waits for a standby at all (PostgreSQL manual, 19.5.1). */
  private static final Set<String> WAITS = Set.of("on", "remote_apply", "remote_write");

  public ServerState {
    senders = List.copyOf(senders);
  }

  /** The receivers whose word a commit of this primary counts now. */
  public List<Sender> confirming() {
    return senders.stream()
        .filter(sender -> sender.synchronous() && sender.state().equals("streaming"))
        .toList();
  }

  /** True of a primary whose commits wait for more standbys than stream from it. */
  public boolean commitsLackStandbys() {
    return !inRecovery
        && WAITS.contains(synchronousCommit)
        && confirming().size() < SynchronousSetting.of(synchronousStandbyNames).needed();
  }

  /**
   * This state, completed by what the server said before.
   *
   * <p>A standby without a receiver may tell the timeline of its last restart point only: as long
   * as it runs it never goes back to an earlier one. What it held once it still holds, unless it
   * follows a later timeline since. And where nothing is to be received, or by what a service file
   * says, no setting tells under which name it would be.
   */
  ServerState after(ServerState before) {
    boolean sameLife = inRecovery && before.startedAt.equals(startedAt);
    int known = sameLife ? Math.max(timeline, before.timeline) : timeline;
    boolean sameHistory =
        known <= before.timeline && before.systemIdentifier.equals(systemIdentifier);
    Lsn held = before.recovery == null ? Lsn.ZERO : before.recovery.held();
    boolean receives = inRecovery && hasUpstream;
    return with(
        known,
        (receives && receiverName != null) || before.receiverName == null
            ? receiverName
            : before.receiverName,
        recovery == null || !sameHistory ? recovery : recovery.having(held),
        exempt == null ? before.exempt : exempt,
        waitsSince(before));
  }

  /** This state as a server's first: its commits may wait only since a moment. */
  ServerState first() {
    return with(timeline, receiverName, recovery, exempt, waitsSince(null));
  }

  private ServerState with(
      int known,
      @Nullable String name,
      @Nullable Recovery recovered,
      @Nullable List<String> whom,
      @Nullable Lsn since) {
    return new ServerState(
        inRecovery,
        known,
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
        recovered,
        whom,
        since);
  }

  /**
   * A standby that is named while it still catches up lacks what was acknowledged until then; it is
   * counted once it streams (PostgreSQL manual, 26.2.8.4 "Planning for High Availability"). While
   * the server stands fenced nothing is acknowledged, so that no time is lost by it.
   *
   * @param before null where it was never seen
   */
  private @Nullable Lsn waitsSince(@Nullable ServerState before) {
    if (inRecovery) {
      return null;
    }
    boolean changed =
        before == null
            || before.inRecovery
            || !synchronousStandbyNames.equals(before.synchronousStandbyNames)
            || !synchronousCommit.equals(before.synchronousCommit);
    boolean fenced =
        ServerSettings.isFence(synchronousStandbyNames)
            || (before != null && ServerSettings.isFence(before.synchronousStandbyNames));
    Lsn known = before == null ? null : before.waitsSince;
    Lsn since = changed && !fenced ? position : known;
    return since == null || areConfirmedUpTo(since) ? null : since;
  }

  private boolean areConfirmedUpTo(Lsn end) {
    long holding =
        confirming().stream().filter(sender -> sender.flushed().compareTo(end) >= 0).count();
    return holding >= SynchronousSetting.of(synchronousStandbyNames).needed();
  }

  /**
   * A row of {@code pg_stat_wal_receiver} (PostgreSQL manual, 27.2.6).
   *
   * @param status {@code streaming}, {@code waiting}, ..., or {@link #CONNECTING} for a receiver
   *     that has not come so far that PostgreSQL shows it
   * @param host where it streams from
   * @param timeline {@code received_tli}
   * @param lastMessageAge how long ago the last message came from the sender; null before the first
   * @param lastMessageAt the moment of that message by the server's own clock, which tells only
   *     whether there was a newer one: clocks jump
   */
  public record Receiver(
      String status,
      @Nullable String host,
      int port,
      int timeline,
      @Nullable Duration lastMessageAge,
      @Nullable Instant lastMessageAt) {
    /**
     * SQL for the name under which it streams, from its {@code conninfo} in {@code
     * pg_stat_wal_receiver}. As it connects, that is what is in force, a service's options too,
     * each after a blank and without quotes (libpqwalreceiver.c, {@code libpqrcv_get_conninfo}). So
     * a name ends where the next option begins; an alternative before it would make the whole
     * pattern greedy (PostgreSQL manual, 9.7.3.5 "Regular Expression Matching Rules").
     *
     * <p>Once it has followed its sender to another timeline, as after every failover, PostgreSQL
     * 15.18 shows {@code primary_conninfo} there as it was written (walreceiverfuncs.c, {@code
     * RequestXLogStreaming}), without the database and the fallback that a receiver adds.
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
     * SQL for the name that a receiver takes: {@code application_name} of its connection string,
     * else {@code cluster_name}, else {@code walreceiver} (walreceiver.c, {@code WalReceiverMain}).
     * The rest of the string, with its password, stays on the server.
     *
     * <p>Null where a service is named: its file, which only the server reads, may give the name
     * (PostgreSQL manual, 34.17 "The Connection Service File").
     *
     * @param written SQL for the string as people write it
     */
    public static String nameBy(String written) {
      return """
      (select coalesce(
                regexp_replace(coalesce(
                  substring(upstream from '\\mapplication_name\\s*=\\s*''((?:[^''\\\\]|\\\\.)+)'''),
                  substring(upstream from '\\mapplication_name\\s*=\\s*((?:[^''&\\s\\\\]|\\\\.)+)')),
                  '\\\\(.)', '\\1', 'g'),
                case when upstream ~ '\\mservice\\s*=' then null
                  when current_setting('cluster_name') <> '' then current_setting('cluster_name')
                  when upstream <> '' then 'walreceiver' end)
       from (select %s::text) written(upstream))\
      """
          .formatted(written);
    }

    /** A receiver of which only its process is seen. */
    public static Receiver connecting() {
      return new Receiver(CONNECTING, null, 0, 0, null, null);
    }

    /** True while it may still turn out whether it gets through to its sender. */
    public boolean isConnecting() {
      return status.equals(CONNECTING);
    }

    public boolean streaming() {
      return status.equals("streaming");
    }

    /** The address it streams from; null when it does not say, as through a Unix socket. */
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
