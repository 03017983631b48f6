package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_BOTH;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/** Checks whether this installation, another one, or another tool manages the cluster. */
public final class OwnershipChecks {

  public static final ReadinessCheck MONITOR_ONLY =
      check("watched-only", FORBIDS_BOTH)
          .given(context -> context.ownership().lacksPrivileges())
          .texts(
              "the role may not promote or repoint any server",
              "This cluster is monitored only: Failover Dashboard has no privileges to change it.",
              "No action is needed if another system handles failover, as on a managed service. Otherwise grant failover_act from docs/roles.sql to the Failover Dashboard role.")
          .traits(Trait.PREVENTS_OWNERSHIP);

  public static final ReadinessCheck MANAGED_ELSEWHERE =
      check("managed-elsewhere", FORBIDS_BOTH)
          .detect(context ->
              context
                  .ownership()
                  .otherManagers()
                  .map(fact ->
                      Hit.clusterWide(fact.name() + " (" + fact.value() + ")", fact.more())))
          .texts(
              "a server shows that Patroni, repmgrd, pg_auto_failover, stolon or CloudNativePG fails it over",
              "This cluster is monitored only, because it is managed by {name} and two failover managers can cause data loss.",
              "Keep using {value}, or follow docs/operations/migration.md. Do not just stop that manager, because it may stop PostgreSQL too.")
          .traits(Trait.PREVENTS_OWNERSHIP, Trait.MANAGER_FAILS_OVER);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          MONITOR_ONLY,
          MANAGED_ELSEWHERE,
          check(FailoverManager.PATRONI.id(), FORBIDS_FAILOVER)
              .given(context -> patroni(context).findAny().isPresent())
              .texts(
                  "the cluster has a Patroni REST API address",
                  "Patroni handles failover for this cluster, and operations requested here are forwarded to it.",
                  "No action is needed. To replace Patroni, follow docs/operations/migration.md.")
              .traits(Trait.MANAGER_FAILS_OVER),
          check("patroni-undeclared", WORTH_KNOWING)
              .inCluster(context -> undeclared(context, FailoverManager.PATRONI))
              .texts(
                  "Patroni manages the cluster, and its REST API address is not configured",
                  "A switchover cannot be requested here because the Patroni REST API address is not configured.",
                  "Set this for {name} in the inventory: patroni: https://{host}:8008. Keep {host} as a literal placeholder. See docs/operations/clusters.md.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("patroni-silent", FORBIDS_SWITCHOVER)
              .inCluster(context -> patroni(context).flatMap(it -> Stream.ofNullable(it.silence())))
              .texts(
                  "Patroni responds on no node",
                  "Patroni is not responding, so operations cannot be requested here and automatic failover may not work.",
                  "Check that Patroni is running and that the cluster's patroni field is correct. Error: {value}.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("patroni-denied", FORBIDS_SWITCHOVER)
              .inCluster(context -> patroni(context).flatMap(it -> Stream.ofNullable(it.denial())))
              .texts(
                  "Patroni's HTTPS API denies changes from this instance",
                  "Patroni denies access, so a switchover, failover or pause cannot be requested here.",
                  "Correct the access settings. Error: {value}.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("patroni-paused", FORBIDS_FAILOVER)
              .given(context -> patroni(context).anyMatch(ManagerStatus::paused))
              .texts(
                  "Patroni is paused",
                  "Patroni is paused and will not replace a failed primary.",
                  "After the maintenance, resume the cluster here or with patronictl resume.")
              .traits(Trait.MANAGER_PAUSED),
          check("patroni-not-paused", FORBIDS_FAILOVER)
              .given(context ->
                  context.cluster().paused()
                      && patroni(context).anyMatch(it -> !it.paused() && it.silence() == null))
              .texts(
                  "the cluster is paused here, and Patroni is not",
                  "This cluster is paused here but not in Patroni, so Patroni can still fail it over.",
                  "Pause the cluster here again, which also pauses Patroni, or resume it."),
          check("patroni-member", LONG_WAY_BACK)
              .detect(context -> findMembers(context, it -> !it.healthy()))
              .texts(
                  "Patroni reports that a server is not running",
                  "{node} is unavailable: its Patroni state is {value}.",
                  "Check the Patroni log on that host. Use patronictl reinit to rebuild a standby."),
          check("patroni-restart", WORTH_KNOWING)
              .detect(context -> findMembers(context, Member::pendingRestart))
              .texts(
                  "Patroni says that a server has a restart pending",
                  "{node} has setting changes that require a restart.",
                  "Schedule a restart, standbys first: patronictl restart --pending."),
          check("pgpool", WORTH_KNOWING)
              .needs(Input.PGPOOL)
              .inCluster(context ->
                  context.servers().stream()
                      .flatMap(it -> it.hits(Kind.PGPOOL))
                      .map(Hit::name)
                      .limit(1))
              .texts(
                  "a server has a role or an extension of Pgpool-II",
                  "Pgpool-II may also promote a standby, which can cause split brain: the cluster has {name}.",
                  "Leave failover_command and follow_primary_command empty in pgpool.conf, or grant Failover Dashboard only failover_watch."),
          check("held-elsewhere", FORBIDS_BOTH)
              .detect(context ->
                  context.ownership().foreignMarker().stream()
                      .map(ownershipMarker ->
                          Hit.clusterWide(
                              ownershipMarker.installation()
                                  + ", instance "
                                  + ownershipMarker.instance(),
                              "")))
              .texts(
                  "the servers carry the ownership marker of another installation",
                  "This cluster is monitored only, because another installation of Failover Dashboard manages it: {name}.",
                  "No action is needed if this is a test installation. If a recovery replaced this group, stop its members. To manage the cluster from here, use Take over on its page. The other installation then only monitors it.")
              .fixedBy(Fix.TAKE_OVER),
          check("taken-over", FORBIDS_BOTH)
              .given(context -> context.ownership().title().fresh())
              .texts(
                  "the cluster was taken over from another installation a moment ago",
                  "This cluster was just taken over and is monitored only until the previous installation has had time to notice.",
                  "Wait 90 seconds after the takeover."));

  private OwnershipChecks() {}

  private static Stream<ManagerStatus> patroni(ReadinessContext context) {
    return context.managerStatus(FailoverManager.PATRONI);
  }

  /** Returns the cluster's name if its servers show this manager. */
  static Stream<String> undeclared(ReadinessContext context, FailoverManager manager) {
    return context
        .ownership()
        .otherManagers()
        .filter(it -> it.name().equals(manager.displayName()))
        .map(_ -> context.cluster().name());
  }

  static Stream<Hit> findMembers(ReadinessContext context, Predicate<Member> filter) {
    return patroni(context)
        .flatMap(it ->
            context.cluster().nodes().stream()
                .flatMap(node ->
                    it.member(node).filter(filter).stream()
                        .map(member -> new Hit(Optional.of(node), "", member.state()))));
  }
}
