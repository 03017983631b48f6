package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.ReplicationLogins.SetupRule;
import org.failoverdashboard.common.network.HostPort;

/** Generates the scripts that undo setup on the hosts of a cluster. */
record ReleaseScripts(ClusterLayout cluster) {
  /**
   * Returns the script that removes everything from a host. On a primary, it also drops the roles.
   */
  String release(Member host, boolean toPatroni) {
    List<String> peers = new ArrayList<>(host.report().values("peer"));
    cluster.members().forEach(it -> peers.add(it.replicationAddress().toString()));
    List<SetupRule> rules = setupRules(host, streamingRoles());
    List<String> keptPasswords =
        ReplicationLogins.neededPasswords(
            host.report().values("password_line"),
            host.address().port(),
            rolesOf(host),
            synchronizesSlots());
    ShellScript script =
        withRules(host, rules)
            .set("SUBJECT", "Failover Dashboard")
            .set("TO_PATRONI", toPatroni ? "yes" : "")
            .set("REMOVED_PEERS", String.join(" ", peers))
            .set("KEPT_PASSWORDS", String.join("\n", keptPasswords))
            .set(
                "UNUSED_SLOTS",
                String.join(" ", ReleaseRules.unusedSlots(cluster, host, cluster.members())));
    if (host.equals(cluster.primary()) && host.report().value("in_recovery").equals("f")) {
      script
          .set("DATABASE", database(host))
          .set("STREAMING_ROLES", String.join("\n", streamingRoles()))
          .set("ROLES_SQL", ShellScript.resource("release-roles.sql"));
    }
    return script.render("release.sh");
  }

  /** Returns the script that removes a retired node's entries from a host that remains a node. */
  String forget(Member host, Member retired) {
    List<Member> remaining = cluster.membersExcept(retired);
    List<String> addresses =
        retired.ipAddresses().stream()
            .filter(
                address -> remaining.stream().noneMatch(it -> it.ipAddresses().contains(address)))
            .map(DashboardAddresses::toCidr)
            .toList();
    List<SetupRule> rules =
        setupRules(host, rolesOf(retired)).stream()
            .filter(it -> it.betweenNodes() && addresses.contains(it.address()))
            .toList();
    return withRules(host, rules)
        .set("SUBJECT", retired.name())
        .set(
            "PEERS",
            remaining.stream()
                .map(it -> it.replicationAddress().toString())
                .sorted()
                .collect(Collectors.joining(" ")))
        .set("REMOVED_PEERS", retired.replicationAddress())
        .set(
            "MANAGED_SLOTS",
            remaining.stream()
                .map(it -> it.report().value("primary_slot_name"))
                .collect(Collectors.joining(" ")))
        .set(
            "UNUSED_SLOTS",
            String.join(" ", ReleaseRules.unusedSlots(cluster, host, List.of(retired))))
        .render("release.sh");
  }

  static ShellScript forServer(HostPort address) {
    return new ShellScript().set("PORT", address.port()).set("SERVER_MAY_BE_MISSING", "yes");
  }

  private static ShellScript withRules(Member host, List<SetupRule> rules) {
    Map<Boolean, String> linesByNeed =
        rules.stream()
            .collect(
                Collectors.partitioningBy(
                    SetupRule::needed,
                    Collectors.mapping(SetupRule::line, Collectors.joining("\n"))));
    return forServer(host.address())
        .set("KEPT_RULES", linesByNeed.getOrDefault(true, ""))
        .set("REMOVED_RULES", linesByNeed.getOrDefault(false, ""));
  }

  private List<SetupRule> setupRules(Member host, Set<String> roles) {
    return ReplicationLogins.setupRules(
        host.report().values("hba_line"), database(host), roles, synchronizesSlots());
  }

  private String database(Member host) {
    return host.report()
        .connection("rewind_conninfo")
        .flatMap(it -> it.value("dbname"))
        .orElse(cluster.database());
  }

  /**
   * Without a user in primary_conninfo, a service file or the environment may name any of the
   * roles.
   */
  private Set<String> rolesOf(Member standby) {
    return standby
        .report()
        .connection("primary_conninfo")
        .map(it -> it.value("user").map(Set::of).orElseGet(this::streamingRoles))
        .orElse(Set.of());
  }

  private Set<String> streamingRoles() {
    Set<String> roles = new TreeSet<>();
    for (Member member : cluster.members()) {
      HostReport report = member.report();
      roles.addAll(report.values("replication_user"));
      report
          .connection("primary_conninfo")
          .ifPresent(it -> roles.add(it.value("user").orElse(report.value("owner"))));
      if (ReplicationLogins.hasUserRule(
          report.values("hba_line"), SetupAccounts.REPLICATION_ROLE)) {
        roles.add(SetupAccounts.REPLICATION_ROLE);
      }
      // Without the inventory, a standby that is disconnected now would go unnoticed.
      if (cluster.inventory().isMissingNode()) {
        report.connection("rejoin_conninfo").flatMap(it -> it.value("user")).ifPresent(roles::add);
      }
    }
    return roles;
  }

  private boolean synchronizesSlots() {
    return cluster.inventory().isMissingNode()
        || cluster.members().stream()
            .anyMatch(it -> it.report().value("sync_replication_slots").equals("on"));
  }
}
