package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.checkEachStandby;
import static org.failoverdashboard.core.readiness.ReadinessCheck.checkPrimary;
import static org.failoverdashboard.core.readiness.ReadinessCheck.clusterWideIf;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOn;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOnAllServers;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/**
 * Checks that a standby exists and that Failover Dashboard can connect to and reconfigure each
 * server.
 */
final class ServerAccessChecks {
  private static final String PRIMARY_CONNINFO = "primary_conninfo";

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "no-standby",
              FORBIDS_BOTH,
              "the cluster has one node",
              clusterWideIf(context -> context.cluster().nodes().size() == 1),
              "The cluster has no standby to fail over to.",
              "Set up a standby and add it to the cluster."),
          new ReadinessCheck(
              "password-refused",
              FORBIDS_BOTH,
              "a server rejects the password on a new connection",
              refusedConnections("28P01"),
              "{node} rejects the password of Failover Dashboard, so it cannot be"
                  + " promoted or fenced.",
              "Update the node's password in the inventory. A standby with delayed or"
                  + " paused replay expects the old password until it replays the change."
                  + " Server message: {value}."),
          new ReadinessCheck(
              "not-admitted",
              FORBIDS_BOTH,
              "a server does not authorize a new connection",
              refusedConnections("28000"),
              "{node} does not authorize connections from Failover Dashboard, so it"
                  + " cannot be promoted or fenced.",
              "Add an entry to its pg_hba.conf and reload. Server message: {value}.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "no-sign-in",
              FORBIDS_BOTH,
              "a new connection or the inspection query fails for another reason",
              context ->
                  context.servers().stream()
                      .filter(server ->
                          !server.hasResponded() && !server.wasRefusedWith("28P01", "28000"))
                      .map(ServerAccessChecks::refusalHit),
              "{node} {name}, so it cannot be promoted or reconfigured.",
              "Check that the server is running and reachable from Failover Dashboard, or grant the privilege that the error names. Error: {value}."),
          new ReadinessCheck(
              "alter-system-off",
              FORBIDS_BOTH,
              "a server has allow_alter_system off",
              context ->
                  context
                      .respondingServers()
                      .filter(server -> server.setting("allow_alter_system").equals("off"))
                      .map(server -> Hit.onServer(server, "", "")),
              "{node} has ALTER SYSTEM disabled, so it cannot be detached, repointed or"
                  + " fenced.",
              "Set allow_alter_system = on in its postgresql.conf, or in the tool that"
                  + " manages that file, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "alter-system-fails",
              FORBIDS_BOTH,
              "ALTER SYSTEM fails or hangs on a server; tested every minute by rewriting an unchanged setting",
              hitsOnAllServers(Kind.UNWRITTEN_SETTING),
              "{node} cannot run ALTER SYSTEM ({name}), so it cannot be detached,"
                  + " repointed or fenced.",
              "Free disk space if the disk is full. Make the data directory and"
                  + " postgresql.auto.conf writable for the PostgreSQL user. Do not mount"
                  + " that file separately or read-only."),
          new ReadinessCheck(
              "settings-unreadable",
              FORBIDS_BOTH,
              "an error in a server's configuration files makes every reload fail",
              hitsOnAllServers(Kind.BROKEN_FILE),
              "{node} cannot reload its configuration because of an error in {name}"
                  + " ({value}), so it cannot be detached, repointed or fenced.",
              "Correct that line and reload. The error would also prevent a restart.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "upstream-fixed",
              FORBIDS_BOTH,
              "a standby's primary_conninfo is set on the command line",
              checkEachStandby(
                  (_, standby) -> commandLineSettings(standby, PRIMARY_CONNINFO::equals)),
              "{node} has {name} on its command line, which overrides ALTER SYSTEM, so"
                  + " it cannot be detached or repointed.",
              "Remove it from the command line or container arguments, set it with"
                  + " ALTER SYSTEM, and restart {node}."),
          new ReadinessCheck(
              "upstream-unreadable",
              FORBIDS_BOTH,
              "a standby's primary_conninfo cannot be parsed",
              checkEachStandby((_, standby) ->
                  standby
                      .all(Kind.UNREADABLE_UPSTREAM)
                      .map(fact -> Hit.onServer(standby, fact.name(), ""))),
              "{node} cannot be detached or repointed: {name}.",
              "Write its primary_conninfo as keyword=value pairs, or as a URI."),
          new ReadinessCheck(
              "read-only-fixed",
              FORBIDS_BOTH,
              "a standby is made read-only on the command line",
              context ->
                  context
                      .standbys()
                      .flatMap(standby -> hitsOn(standby, Kind.COMMAND_LINE))
                      .filter(hit -> !hit.value().isEmpty()),
              "{node} has {name} = on in its command line, which overrides ALTER"
                  + " SYSTEM, so it would stay read-only after promotion.",
              "Remove it from the command line or container arguments, and restart {node}."),
          new ReadinessCheck(
              "fence-fixed",
              FORBIDS_SWITCHOVER,
              "a setting that fencing changes is on the primary's command line",
              checkPrimary((_, server) ->
                  commandLineSettings(server, name -> !name.equals(PRIMARY_CONNINFO))),
              "{node} has {name} on its command line, which overrides ALTER SYSTEM, so"
                  + " it cannot be fenced in a switchover or after a failover.",
              "Remove it from the command line or container arguments and set it with"
                  + " ALTER SYSTEM. Then pause the cluster and restart {node}."),
          new ReadinessCheck(
              "right-to-promote",
              FORBIDS_BOTH,
              "the Failover Dashboard role lacks a privilege required for promotion",
              missingPrivileges(
                  "read-settings",
                  "promote",
                  "reload",
                  "read-settings-files",
                  "set-primary-conninfo"),
              "The Failover Dashboard role lacks privileges that every failover needs:"
                  + " {name}.",
              "Grant them as a superuser on the primary, in the database that Failover"
                  + " Dashboard connects to. The grants replicate to the standbys.",
              "{value}"),
          new ReadinessCheck(
              "right-to-fence",
              FORBIDS_SWITCHOVER,
              "the Failover Dashboard role lacks a privilege required for fencing",
              missingPrivileges(
                  "end-sessions",
                  "set-synchronous-standby-names",
                  "set-default-transaction-read-only"),
              "The Failover Dashboard role lacks privileges needed to fence a primary"
                  + " in a switchover or after a failover: {name}.",
              "Grant them as a superuser on the primary, in the database that Failover"
                  + " Dashboard connects to. The grants replicate to the standbys.",
              "{value}"),
          new ReadinessCheck(
              "right-to-see",
              WORTH_KNOWING,
              "the Failover Dashboard role lacks an optional monitoring privilege",
              missingPrivileges(
                  "watch",
                  "read-histories",
                  "read-access-rules",
                  "set-wal-receiver-timeout",
                  "set-max-slot-wal-keep-size"),
              "Monitoring is limited because the Failover Dashboard role lacks optional"
                  + " privileges: {name}.",
              "For full monitoring, grant them as a superuser on the primary, in the"
                  + " database that Failover Dashboard connects to.",
              "{value}"));

  private ServerAccessChecks() {}

  private static Function<ReadinessContext, Stream<Hit>> refusedConnections(String sqlState) {
    return context ->
        context.servers().stream()
            .filter(server -> server.wasRefusedWith(sqlState))
            .map(ServerAccessChecks::refusalHit);
  }

  private static Hit refusalHit(ServerInspection server) {
    return Hit.onServer(
        server,
        server.wasRefusedWith("42501")
            ? "denies the Failover Dashboard role a required privilege"
            : "is unavailable",
        server.refusal() == null ? "" : server.refusal().message().replaceFirst("\\.$", ""));
  }

  /** Privileges replicate to the standbys, so a missing one is reported once for the cluster. */
  private static Function<ReadinessContext, Stream<Hit>> missingPrivileges(String... privileges) {
    return context ->
        context
            .respondingServers()
            .flatMap(server -> server.missingPrivileges(privileges))
            .filter(right -> !right.grant().startsWith("allow_alter_system"))
            .map(right -> Hit.clusterWide(right.neededFor(), right.grant()));
  }

  private static Stream<Hit> commandLineSettings(
      ServerInspection server, Predicate<String> filter) {
    return hitsOn(server, Kind.COMMAND_LINE).filter(hit -> filter.test(hit.name()));
  }
}
