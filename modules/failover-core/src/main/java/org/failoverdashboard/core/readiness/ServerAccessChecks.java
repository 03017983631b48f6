package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/**
 * Checks that a standby exists and that Failover Dashboard can connect to and reconfigure each
 * server.
 */
public final class ServerAccessChecks {
  private static final String PRIMARY_CONNINFO = "primary_conninfo";

  public static final ReadinessCheck LOGIN_FAILS =
      check("no-sign-in", FORBIDS_BOTH)
          .detect(context ->
              context.servers().stream()
                  .filter(
                      server -> !server.hasResponded() && !server.wasRefusedWith("28P01", "28000"))
                  .map(ServerAccessChecks::refusalHit))
          .texts(
              "a new connection or the inspection query fails for another reason",
              "{node} {name}, so it cannot be promoted or reconfigured.",
              "Check that the server is running and reachable from Failover Dashboard, or grant the privilege that the error names. Error: {value}.")
          .traits(Trait.PREVENTS_DETACH);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("no-standby", FORBIDS_BOTH)
              .given(context -> context.cluster().nodes().size() == 1)
              .texts(
                  "the cluster has one node",
                  "The cluster has no standby to fail over to.",
                  "Set up a standby and add it to the cluster.")
              .traits(Trait.INTENTIONAL)
              .fixedBy(Fix.ADD_STANDBY),
          check("password-refused", FORBIDS_BOTH)
              .detect(refusedConnections("28P01"))
              .texts(
                  "a server rejects the password on a new connection",
                  "{node} rejects the password of Failover Dashboard, so it cannot be promoted or fenced.",
                  "Update the node's password in the inventory. A standby with delayed or paused replay expects the old password until it replays the change. Server message: {value}.")
              .traits(Trait.PREVENTS_DETACH)
              .fixedBy(Fix.EDIT_NODE),
          check("not-admitted", FORBIDS_BOTH)
              .detect(refusedConnections("28000"))
              .texts(
                  "a server does not authorize a new connection",
                  "{node} does not authorize connections from Failover Dashboard, so it cannot be promoted or fenced.",
                  "Add an entry to its pg_hba.conf and reload. Server message: {value}.")
              .sql("SELECT pg_reload_conf()")
              .traits(Trait.PREVENTS_DETACH),
          LOGIN_FAILS,
          check("alter-system-off", FORBIDS_BOTH)
              .onServers(it -> it.hitIf(it.setting("allow_alter_system").equals("off")))
              .texts(
                  "a server has allow_alter_system off",
                  "{node} has ALTER SYSTEM disabled, so it cannot be detached, repointed or fenced.",
                  "Set allow_alter_system = on in its postgresql.conf, or in the tool that manages that file, and reload.")
              .sql("SELECT pg_reload_conf()")
              .traits(Trait.PREVENTS_DETACH),
          check("alter-system-fails", FORBIDS_BOTH)
              .needs(Input.SETTING_FILES, Input.ALTER_SYSTEM_TEST)
              .onServers(it -> it.hits(Kind.UNWRITTEN_SETTING))
              .texts(
                  "ALTER SYSTEM fails or hangs on a server; tested every minute by rewriting an unchanged setting",
                  "{node} cannot run ALTER SYSTEM ({name}), so it cannot be detached, repointed or fenced.",
                  "Free disk space if the disk is full. Make the data directory and postgresql.auto.conf writable for the PostgreSQL user. Do not mount that file separately or read-only.")
              .traits(Trait.PREVENTS_DETACH),
          check("settings-unreadable", FORBIDS_BOTH)
              .needs(Input.SETTING_FILES)
              .onServers(it -> it.hits(Kind.BROKEN_FILE))
              .texts(
                  "an error in a server's configuration files makes every reload fail",
                  "{node} cannot reload its configuration because of an error in {name} ({value}), so it cannot be detached, repointed or fenced.",
                  "Correct that line and reload. The error would also prevent a restart.")
              .sql("SELECT pg_reload_conf()")
              .traits(Trait.PREVENTS_DETACH),
          check("upstream-fixed", FORBIDS_BOTH)
              .onStandbys((_, it) -> commandLineSettings(it, PRIMARY_CONNINFO::equals))
              .texts(
                  "a standby's primary_conninfo is set on the command line",
                  "{node} has {name} on its command line, which overrides ALTER SYSTEM, so it cannot be detached or repointed.",
                  "Remove it from the command line or container arguments, set it with ALTER SYSTEM, and restart {node}.")
              .traits(Trait.PREVENTS_DETACH),
          check("upstream-unreadable", FORBIDS_BOTH)
              .needs(Input.RESTRICTED_SETTINGS)
              .onStandbys((_, it) -> it.hits(Kind.UNREADABLE_UPSTREAM))
              .texts(
                  "a standby's primary_conninfo cannot be parsed",
                  "{node} cannot be detached or repointed: {name}.",
                  "Write its primary_conninfo as keyword=value pairs, or as a URI.")
              .traits(Trait.PREVENTS_DETACH),
          check("read-only-fixed", FORBIDS_BOTH)
              .onStandbys(
                  (_, it) -> it.hits(Kind.COMMAND_LINE).filter(hit -> !hit.value().isEmpty()))
              .texts(
                  "a standby is made read-only on the command line",
                  "{node} has {name} = on in its command line, which overrides ALTER SYSTEM, so it would stay read-only after promotion.",
                  "Remove it from the command line or container arguments, and restart {node}."),
          check("fence-fixed", FORBIDS_SWITCHOVER)
              .onPrimary((_, it) -> commandLineSettings(it, name -> !name.equals(PRIMARY_CONNINFO)))
              .texts(
                  "a setting that fencing changes is on the primary's command line",
                  "{node} has {name} on its command line, which overrides ALTER SYSTEM, so it cannot be fenced in a switchover or after a failover.",
                  "Remove it from the command line or container arguments and set it with ALTER SYSTEM. Then pause the cluster and restart {node}."),
          check("right-to-promote", FORBIDS_BOTH)
              .detect(
                  missingPrivileges(
                      "read-settings",
                      "promote",
                      "reload",
                      "read-settings-files",
                      "set-primary-conninfo"))
              .texts(
                  "the Failover Dashboard role lacks a privilege required for promotion",
                  "The Failover Dashboard role lacks privileges that every failover needs: {name}.",
                  "Grant them as a superuser on the primary, in the database that Failover Dashboard connects to. The grants replicate to the standbys.")
              .sql("{value}")
              .traits(Trait.RESOLVED_BY_TAKEOVER),
          check("right-to-fence", FORBIDS_SWITCHOVER)
              .detect(
                  missingPrivileges(
                      "end-sessions",
                      "set-synchronous-standby-names",
                      "set-default-transaction-read-only"))
              .texts(
                  "the Failover Dashboard role lacks a privilege required for fencing",
                  "The Failover Dashboard role lacks privileges needed to fence a primary in a switchover or after a failover: {name}.",
                  "Grant them as a superuser on the primary, in the database that Failover Dashboard connects to. The grants replicate to the standbys.")
              .sql("{value}")
              .traits(Trait.RESOLVED_BY_TAKEOVER),
          check("right-to-see", WORTH_KNOWING)
              .detect(
                  missingPrivileges(
                      "watch",
                      "read-histories",
                      "read-access-rules",
                      "set-wal-receiver-timeout",
                      "set-max-slot-wal-keep-size"))
              .texts(
                  "the Failover Dashboard role lacks an optional monitoring privilege",
                  "Monitoring is limited because the Failover Dashboard role lacks optional privileges: {name}.",
                  "For full monitoring, grant them as a superuser on the primary, in the database that Failover Dashboard connects to.")
              .sql("{value}")
              .traits(Trait.RESOLVED_BY_TAKEOVER));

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
    return server.hits(Kind.COMMAND_LINE).filter(hit -> filter.test(hit.name()));
  }
}
