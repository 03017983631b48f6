package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.StandbyName;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.ClusterObservations;
import org.failoverdashboard.regions.api.Promotion;
import org.failoverdashboard.regions.api.Response;
import org.failoverdashboard.regions.api.RightQuestions;

/**
 * The checks that tell whether the program could act now. Every row is tried; docs/readiness.md is
 * drawn from them. Another check is another row; one that bars a standby stands above {@code
 * nobody-left}, which counts those.
 */
public final class ReadinessTable {
  private static final String LOSS = "loss-not-allowed";
  private static final Set<String> WHY_WATCHED =
      Set.of(
          ManagementChecks.WATCHED,
          ManagementChecks.MANAGED,
          ManagementChecks.HELD,
          ManagementChecks.TAKEN);
  private static final String RELOAD = ";\nSELECT pg_reload_conf()";

  /**
   * A standby that starts, or replays on, with less than its primary had could not hold what the
   * primary's transactions hold (PostgreSQL manual, 26.4.3 "Administrator's Overview").
   */
  private static final List<String> LIMITS =
      List.of(
          "max_connections",
          "max_worker_processes",
          "max_wal_senders",
          "max_prepared_transactions",
          "max_locks_per_transaction");

  private static final String UPSTREAM = "primary_conninfo";

  /** Where a recovery ends; a standby needs none (PostgreSQL manual, 19.5.6 "Recovery Target"). */
  private static final List<String> TARGETS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  /** Where a setting comes from that is this user's or this database's, not the server's. */
  private static final Set<String> OF_ROLE = Set.of("user", "database", "database user");

  private ReadinessTable() {}

  private static final List<ReadinessCheck> OWN_ROWS =
      List.of(
          new ReadinessCheck(
              "no-standby",
              FORBIDS_BOTH,
              "the cluster has one node",
              facts ->
                  facts.cluster().nodes().size() == 1
                      ? Stream.of(Hit.everywhere("", ""))
                      : Stream.empty(),
              "There is nobody to take over when its only server is lost.",
              "Add a standby, and declare it as a node of the cluster.",
              null),
          new ReadinessCheck(
              "password-refused",
              FORBIDS_BOTH,
              "a server refuses the program's password at a fresh sign-in",
              refused("28P01"),
              "{node} refuses the program's password: it could not be promoted, nor fenced when it"
                  + " comes back as an old primary and takes writes beside the new one.",
              "Give the node the password of today, on its page or in the inventory. A standby whose"
                  + " replay is delayed or paused takes the one from before until it has replayed the"
                  + " change. The server says: {value}.",
              null),
          new ReadinessCheck(
              "not-admitted",
              FORBIDS_BOTH,
              "a server does not let the program's user in at a fresh sign-in",
              refused("28000"),
              "{node} does not let the program in: it could not be promoted, nor fenced when it"
                  + " comes back as an old primary and takes writes beside the new one.",
              "Add the line to its pg_hba.conf, and reload. The server says: {value}.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "no-sign-in",
              FORBIDS_BOTH,
              "nobody can sign in to a server, or ask it, for another reason",
              facts ->
                  facts.servers().stream()
                      .filter(server -> !server.answered() && !server.refused("28P01", "28000"))
                      .map(ReadinessTable::refusal),
              "{node} cannot be signed in to: the program could do nothing with it.",
              "See whether it runs, and whether this machine reaches it. What was said: {value}.",
              null),
          new ReadinessCheck(
              "alter-system-off",
              FORBIDS_BOTH,
              "a server has allow_alter_system off",
              facts ->
                  facts
                      .answered()
                      .filter(server -> server.setting("allow_alter_system").equals("off"))
                      .map(server -> Hit.on(server, "", "")),
              "{node} lets nobody change a setting by SQL: it could neither be cut from its"
                  + " primary, nor turned towards a new one, nor fenced.",
              "Set allow_alter_system = on in its postgresql.conf, or where its operator keeps its"
                  + " settings, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "alter-system-fails",
              FORBIDS_BOTH,
              "a server cannot write what ALTER SYSTEM changes; tried every hour by writing a"
                  + " setting as it stands there, and every five minutes while it fails",
              ofAll(Kind.UNWRITTEN_SETTING),
              "{node} fails to change a setting by SQL ({name}): it could neither be cut from its"
                  + " primary, nor turned towards a new one, nor fenced.",
              "Make room where its disk is full; otherwise let the server's own user write its data"
                  + " directory and postgresql.auto.conf there, and mount that file neither read-only"
                  + " nor by itself.",
              null),
          new ReadinessCheck(
              "settings-unreadable",
              FORBIDS_BOTH,
              "a mistake in a server's configuration files keeps every reload from having an"
                  + " effect",
              ofAll(Kind.BROKEN_FILE),
              "{node} takes up no changed setting, since it cannot read {name} ({value}): it could"
                  + " neither be cut from its primary, nor turned towards a new one, nor fenced.",
              "Correct that line, and reload. Its next start would fail as well.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "upstream-fixed",
              FORBIDS_BOTH,
              "the command that starts a standby says what it streams from",
              facts -> facts.standbys().flatMap(standby -> fixed(standby, UPSTREAM::equals)),
              "{node} has {name} from the command that starts it, before which no ALTER SYSTEM"
                  + " counts: it could neither be cut from its primary, nor turned towards a new"
                  + " one.",
              "Take it out of that command, such as the arguments of a container, set it by ALTER"
                  + " SYSTEM, and restart {node}.",
              null),
          new ReadinessCheck(
              "upstream-unreadable",
              FORBIDS_BOTH,
              "the primary_conninfo of a standby cannot be read, and so not be turned towards"
                  + " another server",
              facts ->
                  facts
                      .standbys()
                      .flatMap(standby ->
                          standby
                              .all(Kind.UNREADABLE_UPSTREAM)
                              .map(found -> Hit.on(standby, found.name(), ""))),
              "{node} could neither be cut from its primary, nor turned towards a new one: {name}.",
              "Write its primary_conninfo as keyword=value pairs, or as a URI.",
              null),
          new ReadinessCheck(
              "read-only-fixed",
              FORBIDS_BOTH,
              "the command that starts a standby makes it read-only",
              facts ->
                  facts
                      .standbys()
                      .flatMap(standby -> hits(standby, Kind.COMMAND_LINE))
                      .filter(hit -> !hit.value().isEmpty()),
              "{node} has {name} = on from the command that starts it, before which no ALTER SYSTEM"
                  + " counts: it would take no writes, were it promoted.",
              "Take it out of that command, such as the arguments of a container, and restart"
                  + " {node}.",
              null),
          new ReadinessCheck(
              "fence-fixed",
              FORBIDS_SWITCHOVER,
              "the command that starts the primary gives a setting by which writers are taken away",
              facts ->
                  facts.primary().stream()
                      .flatMap(server -> fixed(server, name -> !name.equals(UPSTREAM))),
              "{node} has {name} from the command that starts it, before which no ALTER SYSTEM"
                  + " counts: writers could not be taken away from it, neither in a switchover nor"
                  + " when it comes back as an old primary.",
              "Take it out of that command, such as the arguments of a container, set it by ALTER"
                  + " SYSTEM, and restart {node} when that suits"
                  + " (a primary with the cluster paused).",
              null),
          new ReadinessCheck(
              "right-to-promote",
              FORBIDS_BOTH,
              "the program's user lacks a right without which no standby can be promoted",
              missing(
                  "read-settings",
                  "promote",
                  "reload",
                  "read-settings-files",
                  "set-primary-conninfo"),
              "The program's user lacks rights that every failover needs: {name}.",
              "Give them to it as a superuser on the primary, in the program's database; the"
                  + " standbys take them over.",
              "{value}"),
          new ReadinessCheck(
              "right-to-fence",
              FORBIDS_SWITCHOVER,
              "the program's user lacks a right without which no primary can be taken out of use",
              missing(
                  "end-sessions",
                  "set-synchronous-standby-names",
                  "set-default-transaction-read-only"),
              "The program's user lacks rights by which writers are taken away from a primary, in a"
                  + " switchover and when an old one comes back: {name}.",
              "Give them to it as a superuser on the primary, in the program's database; the"
                  + " standbys take them over.",
              "{value}"),
          new ReadinessCheck(
              "right-to-see",
              WORTH_KNOWING,
              "the program's user lacks a right by which it sees more",
              missing("watch", "read-histories", "read-access-rules", "set-wal-receiver-timeout"),
              "The program sees less than it could; it has no right {name}.",
              "Give them to it as a superuser on the primary, in the program's database, if you"
                  + " want that.",
              "{value}"),
          new ReadinessCheck(
              LOSS,
              FORBIDS_FAILOVER,
              "a promotion may lose more than the policy allows",
              facts ->
                  facts.lost().rule().equals(LOSS)
                      ? Stream.of(Hit.everywhere(facts.lost().reason(), ""))
                      : Stream.empty(),
              "Nobody would be promoted by itself: {name}.",
              "Have commits wait for one of two standbys: Lose nothing, on the cluster's page in the"
                  + " inventory. Or say in the policy how much may be lost, max_loss_bytes, such as"
                  + " 16 MiB. Standbys that are away have to come back first.",
              null),
          new ReadinessCheck(
              "limits-below-primary",
              FORBIDS_BOTH,
              "a standby has a lower limit than its primary",
              facts -> facts.standbys().flatMap(standby -> lowerLimits(facts, standby)),
              "{node} has less than its primary of {name}: it stops replaying, or does not start"
                  + " again, and could not be promoted.",
              "Raise it there, and restart {node}. Do not resume its replay before: that would shut"
                  + " it down.",
              "ALTER SYSTEM SET {name} = {value}"),
          new ReadinessCheck(
              "recovery-target",
              FORBIDS_BOTH,
              "a standby has a recovery target, as a restore to a point in time leaves it",
              facts -> facts.standbys().flatMap(ReadinessTable::targets),
              "{node} has {name} = {value}: it replays no further than that, and if it is promoted"
                  + " before, it shuts down.",
              "Take that away, and restart {node}: it replays on then. Do not resume its replay"
                  + " before: that would promote it, beside the primary.",
              "ALTER SYSTEM SET {name} = ''"),
          new ReadinessCheck(
              "replay-paused",
              FORBIDS_BOTH,
              "somebody paused the replay of a standby",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> lowerLimits(facts, standby).findAny().isEmpty())
                      .filter(standby -> targets(standby).findAny().isEmpty())
                      .filter(FollowerFindings::isPaused)
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} has its replay paused, and is not promoted.",
              "Resume it. If its log speaks of insufficient parameter settings, raise those and"
                  + " restart it instead: to resume would shut it down.",
              "SELECT pg_wal_replay_resume()"),
          new ReadinessCheck(
              "slots-missing-synchronous",
              FORBIDS_BOTH,
              "commits wait for standbys; another standby streams by a slot that a standby lacks,"
                  + " and the program can neither make it nor let that one stream without",
              facts ->
                  FollowerFindings.missingSlots(
                      facts, reader -> facts.synchronous() && FollowerFindings.isBound(reader)),
              "{node} lacks the replication slot {name}: were it the primary, the standby of that"
                  + " slot could not stream from it, and commits would wait.",
              "Let the program's user make slots, and max_replication_slots leave room for them"
                  + " there: it keeps them on every node then.",
              "{value}"),
          new ReadinessCheck(
              "not-followed-synchronous",
              FORBIDS_BOTH,
              "commits wait for standbys, and none could stream from a standby that was promoted",
              facts -> facts.synchronous() ? FollowerFindings.notFollowed(facts) : Stream.empty(),
              "{node} would be followed by nobody, were it the primary, and commits would wait:"
                  + " {name}.",
              "{value}",
              null),
          new ReadinessCheck(
              "restore-command-missing",
              FORBIDS_BOTH,
              "the restore_command of a standby names a program that is not there",
              missingProgram("restore_command"),
              "{node} would shut down as soon as its primary is lost: its restore_command calls"
                  + " {value}, which is not there.",
              "Put that program there, or take the command away, and reload (before PostgreSQL 14:"
                  + " restart).",
              "ALTER SYSTEM RESET restore_command" + RELOAD),
          new ReadinessCheck(
              "end-command-missing",
              FORBIDS_BOTH,
              "the recovery_end_command of a standby names a program that is not there",
              missingProgram("recovery_end_command"),
              "{node} would shut down when it is promoted: its recovery_end_command calls {value},"
                  + " which is not there.",
              "Put that program there, or take the command away, and reload.",
              "ALTER SYSTEM RESET recovery_end_command" + RELOAD),
          new ReadinessCheck(
              "no-witness",
              FORBIDS_FAILOVER,
              "standbys answer, and none receives WAL",
              facts ->
                  facts.primary().isPresent()
                          && facts.standbys().findAny().isPresent()
                          && facts.standbys().allMatch(it -> it.first(Kind.RECEIVER).isEmpty())
                      ? Stream.of(Hit.everywhere("", ""))
                      : Stream.empty(),
              "No standby could tell whether the primary is dead: nobody would be promoted by"
                  + " itself.",
              "Have one stream from the primary; its log says why it does not.",
              null),
          new ReadinessCheck(
              "nobody-left",
              FORBIDS_BOTH,
              "each standby that the rules would promote is barred by a row above",
              CommitWaits::nobodyLeft,
              "No standby could be promoted: something stands in the way at {name}.",
              "Mend one of them, as said there.",
              null),
          new ReadinessCheck(
              "refused-by-rule",
              FORBIDS_FAILOVER,
              "the rules would promote nobody, for another reason",
              facts ->
                  facts.refusal().stream()
                      .filter(reason -> facts.cluster().nodes().size() > 1)
                      .filter(reason -> !facts.lost().rule().equals(LOSS))
                      .map(reason -> Hit.everywhere(reason, facts.lost().rule())),
              "Nobody would be promoted: {name}.",
              "The rule is {value}; docs/rules.md says what lifts it.",
              null),
          new ReadinessCheck(
              "automatic-failover-off",
              FORBIDS_FAILOVER,
              "the policy leaves a failover to an operator",
              facts ->
                  facts.cluster().policy().automaticFailover() || facts.acts().notUs()
                      ? Stream.empty()
                      : Stream.of(Hit.everywhere("", "")),
              "Nobody would be promoted by itself: automatic failover is switched off.",
              "Switch it on in the policy, automatic_failover, once nothing else forbids a"
                  + " failover.",
              null),
          new ReadinessCheck(
              "commits-wait",
              HOLDS_WRITES_UP,
              "commits wait for more standbys than stream from the primary",
              facts -> facts.primary().stream().flatMap(CommitWaits::commitsWait),
              "On {node} no write is confirmed: commits wait for {name}.",
              "Bring one of them back; or order the primary to confirm alone until then"
                  + " (commit-alone, docs/operating.md).",
              null),
          new ReadinessCheck(
              "commits-would-wait",
              HOLDS_WRITES_UP,
              "commits on the standby that would be promoted wait for more standbys than would be"
                  + " left",
              CommitWaits::commitsWouldWait,
              "Were the primary lost, {name} would take its place, and no write would be confirmed"
                  + " there before the old one is back: commits wait for {value}.",
              "Add a standby, and name it in synchronous_standby_names on every node; or be ready"
                  + " to order the new primary to confirm alone (commit-alone, docs/operating.md).",
              null),
          // PostgreSQL's xlogarchive.c: RestoreArchivedFile, ExecuteRecoveryCommand.
          new ReadinessCheck(
              "command-ends-standby",
              HOLDS_WRITES_UP,
              "a recovery command of a standby goes over the network by ssh, or ends with a status"
                  + " above 125",
              FollowerFindings::endedByCommand,
              "Were the host that its {value} asks lost with the primary, {name} would shut down:"
                  + " PostgreSQL takes a status above 125, such as ssh gives where nobody answers,"
                  + " for a reason to end.",
              "Append || false to that command, and reload (restore_command before PostgreSQL 14:"
                  + " restart).",
              null),
          new ReadinessCheck(
              "clients-refused",
              HOLDS_WRITES_UP,
              "a standby that may be promoted has no line in its pg_hba.conf for the address of a"
                  + " client that the primary serves",
              ReplicationRules::clientsRefused,
              "{name} would not let clients from {value} in, were it the primary.",
              "Add the lines that the primary has for them, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "replay-held-by-superuser",
              HOLDS_WRITES_UP,
              "the replay of a standby waits for sessions, a superuser has a transaction open"
                  + " there, and the program is none",
              facts ->
                  facts
                      .standbys()
                      .filter(standby ->
                          standby
                              .first(Kind.REPLAY)
                              .filter(replay -> replay.more().equals("superuser"))
                              .isPresent())
                      .map(standby -> Hit.everywhere(standby.node().name(), "")),
              "Were the primary lost and {name} held the most, no write might be taken before a"
                  + " superuser's transaction on it ends, or max_standby_streaming_delay is over:"
                  + " its replay waits, and the program cannot end that session.",
              "End that session, or have the report run as somebody less.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE xact_start IS NOT NULL ORDER BY xact_start"),
          new ReadinessCheck(
              "subscription",
              FORBIDS_SWITCHOVER,
              "the primary takes in rows from another cluster by an enabled subscription, of"
                  + " PostgreSQL's own or of pglogical or spock",
              facts ->
                  facts.primary().stream()
                      .flatMap(server ->
                          server
                              .all(Kind.SUBSCRIPTION)
                              .map(found ->
                                  Hit.on(
                                      server,
                                      found.name() + " in database " + found.value(),
                                      found.more()))),
              "{node} subscribes to another cluster, and would go on confirming rows that the new"
                  + " primary lacks: they would be lost for good ({name}).",
              "Disable it there before a switchover; afterwards enable it on the new primary.",
              "{value}"),
          new ReadinessCheck(
              "superuser-session",
              FORBIDS_SWITCHOVER,
              "a superuser is signed in to the primary, and the program is none",
              facts ->
                  facts.primary().stream()
                      .filter(
                          server -> server.missing(RightQuestions.SUPERUSERS).findAny().isPresent())
                      .flatMap(server ->
                          server
                              .all(Kind.SUPERUSER_SESSION)
                              .map(found ->
                                  Hit.on(
                                      server,
                                      found.name() + " by " + found.value(),
                                      found.more()))),
              "{node} has sessions of superusers, which the program cannot end: {name}. They could"
                  + " go on writing, so no switchover begins.",
              "End them before, as a superuser, or have those programs sign in as somebody less.",
              "SELECT pg_terminate_backend({value})"),
          new ReadinessCheck(
              "unheld-role",
              FORBIDS_SWITCHOVER,
              "a role or database turns off both read-only and waiting for standbys",
              ofPrimary(Kind.UNHELD_ROLE),
              "{node} would go on acknowledging sessions with the settings of {name} while it is"
                  + " fenced: what they write would be lost.",
              "Take one of the two settings away.",
              "{value}"),
          new ReadinessCheck(
              "no-wal",
              FORBIDS_SWITCHOVER,
              "a standby answers and receives no WAL",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.first(Kind.RECEIVER).isEmpty())
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} receives no WAL: it lacks what is written now.",
              "Its log says why. See its primary_conninfo, its slot, and whether the WAL that it"
                  + " wants is still there.",
              "SELECT name, setting FROM pg_settings WHERE name LIKE 'primary%'"),
          new ReadinessCheck(
              "cascaded",
              FORBIDS_SWITCHOVER,
              "a standby streams from another standby",
              facts ->
                  facts
                      .standbys()
                      .filter(facts::cascades)
                      .flatMap(standby ->
                          standby
                              .all(Kind.RECEIVER)
                              .map(from ->
                                  Hit.on(standby, from.value() + " port " + from.more(), ""))),
              "{node} streams from another standby, {name}, which a switchover cuts first: it would"
                  + " wait for WAL that cannot come.",
              "Switch over to a standby of the primary, or turn {node} towards the primary before.",
              null),
          new ReadinessCheck(
              "delayed",
              FORBIDS_SWITCHOVER,
              "a standby replays with a delay",
              facts ->
                  facts
                      .standbys()
                      .filter(FollowerFindings::isDelayed)
                      .map(standby ->
                          Hit.on(
                              standby,
                              Long.toString(standby.number("recovery_min_apply_delay") / 1000),
                              "")),
              "{node} replays {name} seconds late: before it could take writes it would have to"
                  + " replay all of that.",
              "Leave it so where the delay is wanted; otherwise take it away.",
              "ALTER SYSTEM SET recovery_min_apply_delay = 0" + RELOAD),
          new ReadinessCheck(
              "replay-held-up",
              FORBIDS_SWITCHOVER,
              "the replay of a standby waits for a query or for a file of the archive",
              facts ->
                  facts
                      .standbys()
                      .flatMap(standby ->
                          heldUp(standby).stream().map(wait -> Hit.on(standby, wait, ""))),
              "{node} does not get on with its replay ({name}): before it could take writes it"
                  + " would have to.",
              "End the query that holds it up, or see what restore_command does.",
              "SELECT pid, usename, application_name, query_start, query FROM pg_stat_activity"
                  + " WHERE backend_type = 'client backend' ORDER BY xact_start"),
          new ReadinessCheck(
              "wal-gone",
              LONG_WAY_BACK,
              "a standby receives nothing, and its primary does not keep the WAL that it lacks",
              facts ->
                  facts
                      .standbys()
                      .filter(standby ->
                          standby.first(Kind.RECEIVER).isEmpty()
                              && !standby.setting("restore_command").equals("true"))
                      .filter(standby -> FollowerFindings.lacksGoneWal(facts, standby))
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} lacks WAL that its primary does not keep any more: it cannot catch up.",
              "Copy it anew from the primary, and have it stream by a replication slot.",
              null),
          new ReadinessCheck(
              "slots-missing",
              LONG_WAY_BACK,
              "another standby streams by a slot that a standby lacks, and the program cannot make"
                  + " it; no commit would wait for that",
              facts ->
                  FollowerFindings.missingSlots(
                      facts, reader -> !facts.synchronous() || !FollowerFindings.isBound(reader)),
              "{node} lacks the replication slot {name}: were it the primary, the standby of that"
                  + " slot would stream from it without one, or not at all.",
              "Let the program's user make slots, and max_replication_slots leave room for them"
                  + " there: it keeps them on every node then.",
              "{value}"),
          new ReadinessCheck(
              "not-followed",
              LONG_WAY_BACK,
              "no standby could stream from another one that was promoted; no commit would wait for"
                  + " that",
              facts -> facts.synchronous() ? Stream.empty() : FollowerFindings.notFollowed(facts),
              "{node} would be followed by nobody, were it the primary: {name}.",
              "{value}",
              null),
          new ReadinessCheck(
              "standby-refused",
              LONG_WAY_BACK,
              "a standby that may be promoted has no line in its pg_hba.conf for the address from"
                  + " which another one streams",
              ReplicationRules::refusals,
              "{node} would not let {name} stream from it, were it the primary.",
              "Add the line for replication that the primary has for {value}, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "no-password-line",
              LONG_WAY_BACK,
              "the password file by which a standby streams has no line for another node that may"
                  + " lead",
              FollowerFindings::withoutPassword,
              "{node} could not stream from {name}, were that one the primary: the password file by"
                  + " which it signs in has no line for {value}.",
              "Add one to that file on {node}, as it has for the primary, or one with * as its host"
                  + " and port. It is read anew at each sign-in.",
              null),
          new ReadinessCheck(
              "timeline-fixed",
              LONG_WAY_BACK,
              "recovery_target_timeline of a standby is not latest",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> !FollowerFindings.followsPromotions(standby))
                      .map(standby ->
                          Hit.on(standby, standby.setting("recovery_target_timeline"), "")),
              "{node} would never follow a new primary: its recovery_target_timeline is {name}.",
              "Set it to latest, and restart {node}.",
              "ALTER SYSTEM SET recovery_target_timeline = 'latest'"),
          new ReadinessCheck(
              "limits-above-others",
              LONG_WAY_BACK,
              "a standby that may be promoted has a higher limit than another server",
              ReadinessTable::limitsAbove,
              "Were a standby with more of {name} promoted, {node} would stop replaying, or not"
                  + " start as a standby.",
              "Raise it there too, and restart {node} when that suits"
                  + " (a primary with the cluster paused).",
              "ALTER SYSTEM SET {name} = {value}"),
          new ReadinessCheck(
              "shared-slot",
              LONG_WAY_BACK,
              "two standbys stream by slots of one name, each from another server",
              ReadinessTable::sharedSlots,
              "{node} streams by a slot {name}, and so does another standby: were they to follow"
                  + " one primary, only one of them could use it there.",
              "Make the slot {value} on the server that it streams from, and name it on {node}.",
              "ALTER SYSTEM SET primary_slot_name = '{value}'" + RELOAD),
          new ReadinessCheck(
              "no-rewind",
              LONG_WAY_BACK,
              "the primary has neither wal_log_hints nor data checksums",
              facts ->
                  facts.primary().stream()
                      .filter(server ->
                          server.setting("wal_log_hints").equals("off")
                              && server.setting("data_checksums").equals("off"))
                      .map(server -> Hit.on(server, "", "")),
              "After a failover or a switchover {node} would need a whole new copy: pg_rewind"
                  + " refuses a server without wal_log_hints or checksums.",
              "Switch wal_log_hints on, on the standbys as well, and restart it when that suits:"
                  + " with the cluster paused, or the restart is failed over.",
              "ALTER SYSTEM SET wal_log_hints = on"),
          // PostgreSQL's libpq_source.c, init_libpq_conn.
          new ReadinessCheck(
              "no-rewind-from",
              LONG_WAY_BACK,
              "a standby has full_page_writes off",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.setting("full_page_writes").equals("off"))
                      .map(standby -> Hit.on(standby, "", "")),
              "Were {node} the primary, the old one would need a whole new copy: pg_rewind takes"
                  + " nothing from a server with full_page_writes off.",
              "Switch it on there; or leave it off where a new copy is quick, and the file system"
                  + " tears no pages.",
              "ALTER SYSTEM SET full_page_writes = on" + RELOAD),
          new ReadinessCheck(
              "no-rejoin-command",
              LONG_WAY_BACK,
              "no command is set that makes an old primary a standby again",
              facts ->
                  facts.equipment().rejoins() || facts.cluster().nodes().size() == 1
                      ? Stream.empty()
                      : Stream.of(Hit.everywhere("", "")),
              "An old primary stays out of use until somebody makes it a standby by hand.",
              "Set FAILOVER_REJOIN_COMMAND, see docs/rejoin.md.",
              null),
          new ReadinessCheck(
              "rejoins-uncounted",
              LONG_WAY_BACK,
              "commits wait for a node by another name than its own, which the command that makes"
                  + " an old primary a standby is not told",
              ReadinessTable::rejoinsUncounted,
              "Once it was replaced, {node} would come back as {node}, and no commit would count"
                  + " it: they wait for {name}.",
              "Add the placeholder application_name to FAILOVER_REJOIN_COMMAND, and have the script"
                  + " that it calls take it: see docs/rejoin.md.",
              null),
          new ReadinessCheck(
              "control-database-beside",
              WORTH_KNOWING,
              "the control database stands in the region of the primary, by FAILOVER_DB_REGION",
              facts ->
                  facts.snapshot().observations().primary().stream()
                      .map(primary -> primary.node().region())
                      .filter(region -> region.equals(facts.equipment().controlRegion()))
                      .map(region -> Hit.everywhere(region, "")),
              "Were region {name} lost, nobody would be promoted by itself: the control database"
                  + " stands there too, and without it no failover begins.",
              "Move it to a region without a primary, or give it two synchronous standbys in"
                  + " other places, as docs/foundations.md says. Until then promote a standby by hand when that"
                  + " region is lost: clients are led there.",
              null),
          new ReadinessCheck(
              "away-from-home",
              WORTH_KNOWING,
              "the policy has a home, and a standby is in a region that it prefers to the"
                  + " primary's",
              facts ->
                  facts.cluster().policy().home().equals("never")
                      ? Stream.empty()
                      : facts
                          .standbys()
                          .filter(it -> facts.cluster().nearerHome().contains(it.node()))
                          .map(standby -> Hit.on(standby, standby.node().region(), "")),
              "The primary is away from home: the policy prefers region {name}, where {node} is.",
              "Order a switchover to {node} when it suits. Where the policy's home names hours,"
                  + " that is done by itself then.",
              null),
          new ReadinessCheck(
              "witness-by-cascade",
              WORTH_KNOWING,
              "one standby streams from the primary, and all others behind it",
              facts -> facts.onlyWitness().stream().map(witness -> Hit.on(witness, "", "")),
              "{node} alone can tell whether the primary is dead: were both lost together, nobody"
                  + " would be promoted before you order it.",
              "Turn a standby behind it towards the primary, best one in another region.",
              null),
          new ReadinessCheck(
              "less-protected-after",
              WORTH_KNOWING,
              "the commits of a standby would wait for fewer standbys than the primary's, or fewer"
                  + " could confirm them",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary ->
                          facts
                              .standbys()
                              .flatMap(standby ->
                                  CommitWaits.lessProtected(facts, primary, standby)
                                      .map(why ->
                                          Hit.on(
                                              standby, why, CommitWaits.protection(facts, primary)))
                                      .stream())),
              "Were {node} the primary, less would be protected than today: {name}.",
              "Give all nodes the same setting, which names all of them: none waits for itself.",
              "{value}" + RELOAD),
          new ReadinessCheck(
              "waits-no-more",
              WORTH_KNOWING,
              "the primary waits for no standby, a standby would wait as the primary, and as many as"
                  + " it wants stream",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary -> CommitWaits.waitsNoMore(facts, primary)),
              "{node} confirms commits that it alone holds, and {name} in its place would not: they"
                  + " are lost if {node} dies.",
              "If its commits went on without a standby for a while (commit-alone), have them wait"
                  + " again: enough standbys stream.",
              "ALTER SYSTEM SET synchronous_standby_names = '{value}'" + RELOAD),
          new ReadinessCheck(
              "less-kept-after",
              WORTH_KNOWING,
              "the primary archives its WAL, or lets others decode it, and a standby would not",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary ->
                          facts
                              .standbys()
                              .flatMap(standby ->
                                  FollowerFindings.lessKept(primary, standby)
                                      .map(what -> Hit.on(standby, what, "")))),
              "Were {node} the primary, {name}.",
              "Give it the archive_mode, archive_command and wal_level of the primary, and restart"
                  + " it when that suits.",
              null),
          new ReadinessCheck(
              "does-not-wait",
              WORTH_KNOWING,
              "commits wait for standbys, but not those of a role, a database or a subscription",
              facts ->
                  facts.primary().stream()
                      .filter(primary -> facts.synchronous())
                      .flatMap(primary ->
                          facts
                              .exempt()
                              .map(owner ->
                                  Hit.on(primary, owner, CommitWaits.waitingAgain(owner)))),
              "What {name} confirms on {node} does not wait for a standby's disk: a failover may lose"
                  + " it.",
              "Leave it so where that is meant; otherwise have it wait.",
              "{value}"),
          new ReadinessCheck(
              "may-insist",
              WORTH_KNOWING,
              "commits of a role or database wait for nobody, whatever the server says",
              ofPrimary(Kind.LOOSE_ROLE),
              "A session with the settings of {name} that sets itself read-write goes on writing on"
                  + " a fenced {node}: a switchover that sees one is undone.",
              "See that those programs keep to default_transaction_read_only, or have their commits"
                  + " wait during a switchover.",
              "{value}"),
          new ReadinessCheck(
              "other-nodes",
              WORTH_KNOWING,
              "commits wait for a standby by an order to lose nothing, and nodes were added or"
                  + " deleted since",
              facts -> WaitingNodes.outdated(facts).filter(_ -> !WaitingNodes.areTooFew(facts)),
              "{node} has commits wait for the nodes of an earlier day, by its"
                  + " synchronous_standby_names: {name}. A failover might be refused, since its"
                  + " loss could not be excluded.",
              "Order it again, which brings that list in line on every server: Lose nothing, on the"
                  + " cluster's page in the inventory, or ./failover add {value} --lose-nothing"
                  + " on.",
              null),
          new ReadinessCheck(
              "too-few-nodes",
              WORTH_KNOWING,
              "commits wait for a standby by an order to lose nothing, and fewer than three nodes"
                  + " are left that may lead",
              facts -> WaitingNodes.outdated(facts).filter(_ -> WaitingNodes.areTooFew(facts)),
              "{node} has commits wait for the nodes of an earlier day, by its"
                  + " synchronous_standby_names: {name}. A failover might be refused, since its"
                  + " loss could not be excluded, and writes stop while no standby is there.",
              "Add a node and order it again, or have commits wait no more: Give back what was there"
                  + " before, on the cluster's page in the inventory, or ./failover add {value}"
                  + " --lose-nothing off. A list that somebody set by hand stays then: ALTER SYSTEM"
                  + " RESET synchronous_standby_names on every server, the primary first.",
              null),
          new ReadinessCheck(
              "other-name",
              WORTH_KNOWING,
              "commits wait for standbys, and one streams under a name that is not among theirs",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> facts.synchronous())
                      .filter(standby -> WaitingNodes.outdated(facts).findAny().isEmpty())
                      .flatMap(standby ->
                          standby
                              .all(Kind.RECEIVER)
                              .filter(
                                  receiver -> !CommitWaits.mayBeWaitedFor(facts, receiver.name()))
                              .map(receiver ->
                                  Hit.on(standby, receiver.name(), standby.node().name()))),
              "{node} streams as {name}, which synchronous_standby_names does not list: no commit"
                  + " waits for it, and what it holds proves nothing.",
              "Name it there on all nodes, or put application_name={value} into its"
                  + " primary_conninfo, beside all that stands there.",
              null),
          new ReadinessCheck(
              "read-only-role",
              WORTH_KNOWING,
              "the program's own user has a read-only default",
              facts ->
                  facts.primary().stream()
                      .flatMap(server ->
                          server
                              .all(Kind.SETTING)
                              .filter(fact -> fact.name().equals("default_transaction_read_only"))
                              .filter(fact -> OF_ROLE.contains(fact.more()))
                              .map(fact -> Hit.on(server, owner(server, fact), fact.value()))),
              "On {node} the program's sessions have default_transaction_read_only = {value} by a"
                  + " setting of their own: what the server has itself is not seen by them.",
              "Take it away from the program's user, or from its database.",
              "ALTER {name} RESET default_transaction_read_only"),
          new ReadinessCheck(
              "silence-waits",
              WORTH_KNOWING,
              "commits of clients wait for no quorum of standbys, and the policy leaves a silent"
                  + " primary to an operator",
              facts ->
                  facts.lost().outcome() == Outcome.FAIL_OVER
                          && facts.primary().isPresent()
                          && facts.cluster().policy().onSilenceWithoutQuorum() == Response.ALERT
                      ? Stream.ofNullable(facts.lost().loss())
                          .flatMap(loss -> loss.whyUnstopped().stream())
                          .map(why -> Hit.everywhere(why, ""))
                      : Stream.empty(),
              "Were the primary's whole host or region to fall silent, nobody would be promoted by"
                  + " itself, since it may still serve clients: {name}.",
              "Have all commits wait for standbys that are named and answer, or set"
                  + " on_silence_without_quorum to fail_over in the policy.",
              null),
          new ReadinessCheck(
              "archive-first",
              WORTH_KNOWING,
              "a standby has a restore_command",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.setting("restore_command").equals("true"))
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} asks its archive for some six files, one after the other, before it takes"
                  + " writes: a failover takes as long, and a switchover is undone where one of them"
                  + " takes seconds.",
              "See how long restore_command takes for a file that is not there. Where that is long,"
                  + " take it away before a switchover, and reload (before PostgreSQL 14: restart).",
              "ALTER SYSTEM SET restore_command = ''" + RELOAD),
          new ReadinessCheck(
              "lost-slot",
              WORTH_KNOWING,
              "a replication slot keeps no WAL any more",
              ofAll(Kind.LOST_SLOT),
              "On {node} the slot {name} is lost ({value}): whoever streams by it cannot go on, now or"
                  + " after its next absence, and may have to be copied anew.",
              "Drop it, and end its sender right before while it is in use. The program makes those"
                  + " of standbys anew within a minute where it may; it ends no sender of the only"
                  + " standby that commits wait for, since they wait until that one is back.",
              "SELECT pg_terminate_backend(active_pid), pg_sleep(0.005) FROM pg_replication_slots"
                  + " WHERE slot_name = '{name}' AND active;\n"
                  + "SELECT pg_drop_replication_slot('{name}')"),
          new ReadinessCheck(
              "xmin-slot",
              WORTH_KNOWING,
              "an unused slot on a standby holds back VACUUM",
              facts -> facts.standbys().flatMap(standby -> hits(standby, Kind.XMIN_SLOT)),
              "On {node} nobody uses the slot {name}, and it holds back VACUUM on the primary: dead"
                  + " rows pile up there.",
              "Bring back the standby whose slot it is. Drop it only where nobody will stream by"
                  + " it: who does would need a new copy.",
              "SELECT pg_drop_replication_slot('{name}')"),
          new ReadinessCheck(
              "other-slot-stays",
              WORTH_KNOWING,
              "somebody who is no node streams from the primary by a slot that a standby lacks",
              FollowerFindings::otherSlotsLacking,
              "{node} lacks the slot {name}, by which a backup or the like streams from the primary:"
                  + " were it the primary, that would stop, and miss WAL.",
              "Make it right after a failover, before that program goes on, and take a new base"
                  + " backup. Made before, it would keep WAL that nobody takes.",
              "SELECT pg_create_physical_replication_slot('{name}', true)"),
          new ReadinessCheck(
              "logical-slot-stays",
              WORTH_KNOWING,
              "the primary has a logical slot that a standby does not have ready",
              facts ->
                  facts
                      .standbys()
                      .flatMap(standby -> FollowerFindings.logicalSlotsLacking(facts, standby)),
              "{node} lacks the logical slots {name}: were it the primary, subscribers and change"
                  + " capture would stop, or miss rows.",
              "From PostgreSQL 17 on have them follow: failover = true on the slot, and"
                  + " sync_replication_slots = on there, with hot_standby_feedback, a"
                  + " primary_slot_name, and a dbname in primary_conninfo. Before, the extension"
                  + " pg_failover_slots"
                  + " has them follow; without it make them anew on the new primary before anybody"
                  + " writes.",
              null),
          new ReadinessCheck(
              "subscribers-would-wait",
              WORTH_KNOWING,
              "synchronized_standby_slots of a standby names the slot by which it streams itself,"
                  + " or one that it lacks",
              facts -> facts.standbys().flatMap(FollowerFindings::awaitedInVain),
              "Were {node} the primary, its logical subscribers might get nothing: by"
                  + " synchronized_standby_slots they would wait for {name}.",
              "Name there only the slots of the others. A copy by pg_basebackup has the setting of"
                  + " its primary.",
              "ALTER SYSTEM SET synchronized_standby_slots = '{value}'" + RELOAD),
          new ReadinessCheck(
              "slot-sync-waits",
              WORTH_KNOWING,
              "a standby of 17.0 to 17.9 or 18.0 to 18.3 has sync_replication_slots on, and the"
                  + " program is no superuser",
              facts ->
                  facts
                      .standbys()
                      .filter(ReadinessTable::waitsForSlotSync)
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} could wait up to 15 minutes to take writes if its primary froze: its slot"
                  + " sync worker waits for that one, and the program may not end it.",
              "Update to 17.10 or 18.4, or make the program's user a superuser.",
              null),
          new ReadinessCheck(
              "other-locales",
              WORTH_KNOWING,
              "a standby sorts text by another version of the C library than the primary",
              FollowerFindings::sortingOtherwise,
              "{node} sorts text by glibc {name}, and its primary by {value}. Where their orders"
                  + " differ, as before and since 2.28, indexes would miss rows there, and take"
                  + " duplicates for unique, were it the primary.",
              "Run the same system release on all nodes; or REINDEX each database right after the"
                  + " switchover, before clients write.",
              null),
          new ReadinessCheck(
              "unlogged-tables",
              WORTH_KNOWING,
              "the primary has unlogged tables, which are on no standby",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary -> primary.all(Kind.UNLOGGED))
                      .flatMap(found ->
                          facts
                              .standbys()
                              .map(standby -> Hit.on(standby, found.name(), found.value()))),
              "Were {node} the primary, the unlogged tables of these databases would be empty"
                  + " there: {name}.",
              "Set those LOGGED whose rows count. In each database this lists them.",
              "SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'"),
          new ReadinessCheck(
              "prepared-transaction",
              WORTH_KNOWING,
              "the primary has prepared transactions",
              ofPrimary(Kind.PREPARED),
              "{node} has prepared transactions ({name}): they go over to a new primary and hold"
                  + " their locks there until somebody ends them.",
              "End those that nobody remembers, in the database {value}.",
              "ROLLBACK PREPARED '{name}'"),
          new ReadinessCheck(
              "certificate-ends",
              WORTH_KNOWING,
              "the certificate of a server ends within 30 days",
              ofAll(Kind.CERTIFICATE),
              "The certificate of {node} ends on {name}: whoever checks it can sign in no more from"
                  + " then on, standbys and this program among them.",
              "Renew it, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "password-ends",
              WORTH_KNOWING,
              "the password by which the program or a standby signs in ends within 30 days",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary -> primary.all(Kind.PASSWORD_END))
                      .map(role -> Hit.everywhere(role.name(), role.value())),
              "The password of {name} ends on {value}: from then on no server lets in who signs in"
                  + " by it, this program or a standby.",
              "Give it another one, here too, or let it last.",
              "ALTER ROLE \"{name}\" VALID UNTIL 'infinity'"),
          new ReadinessCheck(
              "no-fsync",
              WORTH_KNOWING,
              "a server has fsync off",
              facts ->
                  facts
                      .answered()
                      .filter(server -> server.setting("fsync").equals("off"))
                      .map(server -> Hit.on(server, "", "")),
              "{node} does not wait for its disk (fsync is off): what it confirmed may be lost, and"
                  + " its data destroyed, when its host loses power.",
              "Switch fsync on, unless all that is there can be made anew.",
              "ALTER SYSTEM SET fsync = on" + RELOAD),
          new ReadinessCheck(
              "archiving-fails",
              WORTH_KNOWING,
              "a server's last attempt to archive WAL failed",
              ofAll(Kind.ARCHIVE_FAILURE),
              "{node} cannot archive its WAL since {value}: it piles up until the disk is full, and"
                  + " then the server stops.",
              "See in its log what archive_command says.",
              "SELECT * FROM pg_stat_archiver"));

  static final List<ReadinessCheck> ROWS =
      Stream.concat(ManagementChecks.ROWS.stream(), OWN_ROWS.stream()).toList();

  /** Of every check there is. */
  public static List<String> ids() {
    return ROWS.stream().map(ReadinessCheck::id).toList();
  }

  /**
   * What stands in the way now.
   *
   * @param snapshot of the cluster as it is
   * @param acts each node of the cluster, whether or not it answered
   * @param askedAt by the wall clock
   */
  public static Readiness of(
      Snapshot snapshot, Equipment equipment, WhoActs acts, Instant askedAt) {
    ClusterFacts facts = ClusterFacts.of(snapshot, equipment, acts);
    for (ReadinessCheck row : ROWS) {
      if (!facts.acts().notUs() || ofWatched(row)) {
        facts = facts.after(row.findings(facts).toList());
      }
    }
    return new Readiness(
        askedAt,
        snapshot.nowNanos(),
        snapshot.observations().primary().map(seen -> seen.node().name()).orElse(null),
        facts.acts().notUs(),
        facts.found().stream().sorted(Comparator.comparing(Finding::severity)).toList());
  }

  /** What would hinder the program means nothing where it does nothing. */
  private static boolean ofWatched(ReadinessCheck row) {
    return WHY_WATCHED.contains(row.id())
        || row.id().startsWith(ManagementChecks.PATRONI)
        || row.severity() == WORTH_KNOWING;
  }

  private static Function<ClusterFacts, Stream<Hit>> refused(String sqlState) {
    return facts ->
        facts.servers().stream()
            .filter(server -> server.refused(sqlState))
            .map(ReadinessTable::refusal);
  }

  private static Hit refusal(Inspection server) {
    return Hit.on(server, "", server.refusal() == null ? "" : server.refusal().message());
  }

  /** Rights go over to the standbys by WAL: they are one matter of the whole cluster. */
  private static Function<ClusterFacts, Stream<Hit>> missing(String... rights) {
    return facts ->
        facts
            .answered()
            .flatMap(server -> server.missing(rights))
            .filter(right -> !right.grant().startsWith("allow_alter_system"))
            .map(right -> Hit.everywhere(right.neededFor(), right.grant()));
  }

  private static Function<ClusterFacts, Stream<Hit>> ofPrimary(Kind kind) {
    return facts -> facts.primary().stream().flatMap(server -> hits(server, kind));
  }

  private static Function<ClusterFacts, Stream<Hit>> ofAll(Kind kind) {
    return facts -> facts.answered().flatMap(server -> hits(server, kind));
  }

  private static Function<ClusterFacts, Stream<Hit>> missingProgram(String command) {
    return facts ->
        ofAll(Kind.MISSING_PROGRAM).apply(facts).filter(hit -> hit.name().equals(command));
  }

  private static Stream<Hit> hits(Inspection server, Kind kind) {
    return server.all(kind).map(fact -> Hit.on(server, fact.name(), fact.value()));
  }

  private static Stream<Hit> rejoinsUncounted(ClusterFacts facts) {
    ClusterObservations seen = facts.snapshot().observations();
    return !facts.equipment().rejoins() || facts.equipment().rejoinsByName()
        ? Stream.empty()
        : seen.nodes().stream()
            .map(node -> new Hit(Optional.of(node.node()), StandbyName.of(node, seen), ""))
            .filter(hit -> hit.node().stream().noneMatch(it -> it.name().equals(hit.name())));
  }

  /** Whose a setting is that is not the server's, as ALTER names him. */
  private static String owner(Inspection server, Fact setting) {
    String role = "ROLE " + server.first(Kind.SERVER).map(Fact::more).orElse("");
    String database = "DATABASE " + server.first(Kind.DATABASE).map(Fact::name).orElse("");
    return switch (setting.more()) {
      case "database" -> database;
      case "database user" -> role + " IN " + database;
      default -> role;
    };
  }

  private static Stream<Hit> lowerLimits(ClusterFacts facts, Inspection standby) {
    return facts.primary().stream()
        .flatMap(primary ->
            LIMITS.stream()
                .filter(limit -> standby.number(limit) < primary.number(limit))
                .map(limit -> Hit.on(standby, limit, primary.setting(limit))));
  }

  /** The primary's own lower ones are another matter: see limits-below-primary. */
  private static Stream<Hit> limitsAbove(ClusterFacts facts) {
    return LIMITS.stream()
        .flatMap(limit -> {
          long most =
              facts
                  .standbys()
                  .filter(it -> it.node().promotion() == Promotion.ALLOWED)
                  .mapToLong(it -> it.number(limit))
                  .max()
                  .orElse(0);
          long primary = facts.primary().map(it -> it.number(limit)).orElse(0L);
          return most <= primary
              ? Stream.<Hit>empty()
              : facts
                  .answered()
                  .filter(server -> server.number(limit) >= primary && server.number(limit) < most)
                  .map(server -> Hit.on(server, limit, Long.toString(most)));
        });
  }

  /** Whoever has a slot of his own name keeps it. */
  private static Stream<Hit> sharedSlots(ClusterFacts facts) {
    Map<String, List<Inspection>> readers =
        facts
            .standbys()
            .filter(it -> !slot(it).isEmpty())
            .sorted(Comparator.comparing(it -> !slot(it).equals(slotNamedAfter(it))))
            .collect(Collectors.groupingBy(ReadinessTable::slot));
    return readers.values().stream()
        .flatMap(sharing -> sharing.stream().skip(1))
        .map(reader -> Hit.on(reader, slot(reader), slotNamedAfter(reader)));
  }

  private static String slot(Inspection standby) {
    return standby.setting("primary_slot_name");
  }

  /** Lower-case letters, numbers and underscores (PostgreSQL manual, 26.2.6.1). */
  private static String slotNamedAfter(Inspection standby) {
    return standby.node().name().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
  }

  private static Stream<Hit> fixed(Inspection server, Predicate<String> which) {
    return hits(server, Kind.COMMAND_LINE).filter(hit -> which.test(hit.name()));
  }

  private static Stream<Hit> targets(Inspection standby) {
    return TARGETS.stream()
        .filter(target -> !standby.setting(target).isEmpty())
        .map(target -> Hit.on(standby, target, standby.setting(target)));
  }

  /** As a promotion did before 17.10 and 18.4 (slotsync.c, {@code ShutDownSlotSync}). */
  private static boolean waitsForSlotSync(Inspection standby) {
    int version = standby.first(Kind.SERVER).map(Fact::value).map(Integer::valueOf).orElse(0);
    return standby.setting("sync_replication_slots").equals("on")
        && (version < 170_010 || (version >= 180_000 && version < 180_004))
        && standby.missing(RightQuestions.SUPERUSERS).findAny().isPresent();
  }

  /**
   * What the startup process waits for while it neither replays nor waits for the next WAL
   * (PostgreSQL manual, 27.2.3 "pg_stat_activity"); empty while it gets on.
   */
  private static Optional<String> heldUp(Inspection standby) {
    return standby.first(Kind.REPLAY).filter(replay -> !replay.more().isEmpty()).map(Fact::name);
  }
}
