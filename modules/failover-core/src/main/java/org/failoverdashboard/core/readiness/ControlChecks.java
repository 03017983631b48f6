package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOn;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofAll;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Whether there is a standby, and the program can sign in to the servers and change them. */
final class ControlChecks {
  private static final String UPSTREAM = "primary_conninfo";

  static final List<ReadinessCheck> ROWS =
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
                      .map(ControlChecks::refusal),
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
                      .flatMap(standby -> hitsOn(standby, Kind.COMMAND_LINE))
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
              "{value}"));

  private ControlChecks() {}

  private static Function<ClusterFacts, Stream<Hit>> refused(String sqlState) {
    return facts ->
        facts.servers().stream()
            .filter(server -> server.refused(sqlState))
            .map(ControlChecks::refusal);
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

  private static Stream<Hit> fixed(Inspection server, Predicate<String> which) {
    return hitsOn(server, Kind.COMMAND_LINE).filter(hit -> which.test(hit.name()));
  }
}
