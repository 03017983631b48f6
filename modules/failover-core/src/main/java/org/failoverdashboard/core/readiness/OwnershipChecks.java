package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.clusterWideIf;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Checks whether this installation, another one, or another tool manages the cluster. */
final class OwnershipChecks {
  static final String MONITOR_ONLY_ID = "watched-only";
  static final String MANAGED_ELSEWHERE_ID = "managed-elsewhere";
  static final String OWNED_ELSEWHERE_ID = "held-elsewhere";
  static final String TAKEN_OVER_ID = "taken-over";
  static final String PATRONI_ID = "patroni";

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              MONITOR_ONLY_ID,
              FORBIDS_BOTH,
              "the role may not promote or repoint any server",
              clusterWideIf(context -> context.ownership().lacksPrivileges()),
              "This cluster is monitored only: Failover Dashboard has no privileges to"
                  + " change it.",
              "No action is needed if another system handles failover, as on a managed"
                  + " service. Otherwise grant failover_act from docs/roles.sql to the"
                  + " Failover Dashboard role."),
          new ReadinessCheck(
              MANAGED_ELSEWHERE_ID,
              FORBIDS_BOTH,
              "a server shows that Patroni, repmgrd, pg_auto_failover, stolon or CloudNativePG fails"
                  + " it over",
              context ->
                  context
                      .ownership()
                      .otherManagers()
                      .map(fact ->
                          Hit.clusterWide(fact.name() + " (" + fact.value() + ")", fact.more())),
              "This cluster is monitored only, because it is managed by {name} and two"
                  + " failover managers can cause data loss.",
              "Keep using {value}, or follow docs/operations/migration.md. Do not just stop"
                  + " that manager, because it may stop PostgreSQL too."),
          new ReadinessCheck(
              PATRONI_ID,
              FORBIDS_FAILOVER,
              "the cluster has a Patroni REST API address",
              context -> patroniStatus(context).map(it -> Hit.clusterWide("", "")),
              "Patroni handles failover for this cluster, and operations requested here"
                  + " are forwarded to it.",
              "No action is needed. To replace Patroni, follow docs/operations/migration.md."),
          new ReadinessCheck(
              "patroni-undeclared",
              WORTH_KNOWING,
              "Patroni manages the cluster, and its REST API address is not configured",
              context ->
                  context
                      .ownership()
                      .otherManagers()
                      .filter(fact -> fact.name().equals("Patroni"))
                      .map(fact -> Hit.clusterWide(context.cluster().name(), "")),
              "A switchover cannot be requested here because the Patroni REST API"
                  + " address is not configured.",
              "Set this for {name} in the inventory: patroni: https://{host}:8008. Keep"
                  + " {host} as a literal placeholder. See docs/operations/clusters.md."),
          new ReadinessCheck(
              "patroni-silent",
              FORBIDS_SWITCHOVER,
              "Patroni responds on no node",
              context ->
                  patroniStatus(context)
                      .flatMap(it -> Stream.ofNullable(it.silence()))
                      .map(reason -> Hit.clusterWide("", reason)),
              "Patroni is not responding, so operations cannot be requested here and"
                  + " automatic failover may not work.",
              "Check that Patroni is running and that the cluster's patroni field is"
                  + " correct. Error: {value}."),
          new ReadinessCheck(
              "patroni-denied",
              FORBIDS_SWITCHOVER,
              "Patroni's HTTPS API denies changes from this instance",
              context ->
                  patroniStatus(context)
                      .flatMap(it -> Stream.ofNullable(it.denial()))
                      .map(reason -> Hit.clusterWide("", reason)),
              "Patroni denies access, so a switchover, failover or pause cannot be requested here.",
              "Correct the access settings. Error: {value}."),
          new ReadinessCheck(
              "patroni-paused",
              FORBIDS_FAILOVER,
              "Patroni is paused",
              context ->
                  patroniStatus(context)
                      .filter(ManagerStatus::paused)
                      .map(it -> Hit.clusterWide("", "")),
              "Patroni is paused and will not replace a failed primary.",
              "After the maintenance, resume the cluster here or with patronictl resume."),
          new ReadinessCheck(
              "patroni-not-paused",
              FORBIDS_FAILOVER,
              "the cluster is paused here, and Patroni is not",
              context ->
                  patroniStatus(context)
                      .filter(
                          it -> context.cluster().paused() && !it.paused() && it.silence() == null)
                      .map(it -> Hit.clusterWide("", "")),
              "This cluster is paused here but not in Patroni, so Patroni can still"
                  + " fail it over.",
              "Pause the cluster here again, which also pauses Patroni, or resume it."),
          new ReadinessCheck(
              "patroni-member",
              LONG_WAY_BACK,
              "Patroni reports that a server is not running",
              context -> findMembers(context, it -> !it.healthy()),
              "{node} is unavailable: its Patroni state is {value}.",
              "Check the Patroni log on that host. Use patronictl reinit to rebuild a"
                  + " standby."),
          new ReadinessCheck(
              "patroni-restart",
              WORTH_KNOWING,
              "Patroni says that a server has a restart pending",
              context -> findMembers(context, Member::pendingRestart),
              "{node} has setting changes that require a restart.",
              "Schedule a restart, standbys first: patronictl restart --pending."),
          new ReadinessCheck(
              "pgpool",
              WORTH_KNOWING,
              "a server has a role or an extension of Pgpool-II",
              context ->
                  context.ownership().servers().stream()
                      .flatMap(server -> server.all(ServerInspection.Kind.PGPOOL))
                      .limit(1)
                      .map(fact -> Hit.clusterWide(fact.name(), "")),
              "Pgpool-II may also promote a standby, which can cause split brain: the"
                  + " cluster has {name}.",
              "Leave failover_command and follow_primary_command empty in pgpool.conf, or"
                  + " grant Failover Dashboard only failover_watch."),
          new ReadinessCheck(
              OWNED_ELSEWHERE_ID,
              FORBIDS_BOTH,
              "the servers carry the ownership marker of another installation",
              context ->
                  context.ownership().foreignMarker().stream()
                      .map(ownershipMarker ->
                          Hit.clusterWide(
                              ownershipMarker.installation()
                                  + ", instance "
                                  + ownershipMarker.instance(),
                              context.cluster().name())),
              "This cluster is monitored only, because another installation of Failover"
                  + " Dashboard manages it: {name}.",
              "No action is needed if this is a test installation. If a recovery replaced this"
                  + " group, stop its members. To manage the"
                  + " cluster from here, use POST /api/v1/clusters/{value}/take-over. The"
                  + " other installation then only monitors it."),
          new ReadinessCheck(
              TAKEN_OVER_ID,
              FORBIDS_BOTH,
              "the cluster was taken over from another installation a moment ago",
              clusterWideIf(context -> context.ownership().title().fresh()),
              "This cluster was just taken over and is monitored only until the"
                  + " previous installation has had time to notice.",
              "Wait 90 seconds after the takeover."));

  private OwnershipChecks() {}

  static Stream<ManagerStatus> patroniStatus(ReadinessContext context) {
    return Stream.ofNullable(context.ownership().patroni())
        .filter(it -> it.manager() == FailoverManager.PATRONI);
  }

  static Stream<Hit> findMembers(ReadinessContext context, Predicate<Member> filter) {
    return patroniStatus(context)
        .flatMap(it ->
            context.cluster().nodes().stream()
                .flatMap(node ->
                    it.member(node).filter(filter).stream()
                        .map(member -> new Hit(Optional.of(node), "", member.state()))));
  }
}
