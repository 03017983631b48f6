package org.failoverdashboard.client.setup;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;

/** Decides whether a release or retirement is safe, and what it means for commits and slots. */
final class ReleaseRules {
  private ReleaseRules() {}

  static void requireReleasable(ClusterLayout cluster) {
    requireRunningPrimary(cluster);
    for (Member member : cluster.members()) {
      if (!member.equals(cluster.primary()) && !member.report().value("in_recovery").equals("t")) {
        throw ClientException.refused(
            "%1$s is not a running standby, so its settings cannot be restored. Start or rejoin it, or retire it first with 'failover release %2$s %1$s'."
                .formatted(member.name(), cluster.name()));
      }
    }
  }

  static void requireRetirable(ClusterLayout cluster, Member node, FailureDomains domains) {
    if (node.equals(cluster.primary())) {
      throw ClientException.refused(
          node.name()
              + " is the primary. Switch over first, or omit the node to release the whole cluster.");
    }
    requireRunningPrimary(cluster);
    for (Member other : cluster.membersExcept(node)) {
      List<HostPort> upstream =
          other
              .report()
              .connection("primary_conninfo")
              .map(ConnectionString::addresses)
              .orElse(List.of());
      if (!upstream.isEmpty()
          && List.of(node.address(), node.replicationAddress()).containsAll(upstream)) {
        throw ClientException.refused(
            "%s streams from %s. Point its primary_conninfo at the primary first."
                .formatted(other.name(), node.name()));
      }
    }
    if (!isSynchronous(cluster) || endsSynchronousReplication(cluster, node)) {
      return;
    }
    if (cluster.inventory().path("paused").asBoolean()) {
      throw ClientException.refused(
          "%s is paused, so %s would stay in synchronous_standby_names. Resume the cluster first."
              .formatted(cluster.name(), node.name()));
    }
    if (isStreaming(node)
        && !cluster.inventory().at("/policy/on_no_standby").asText().equals("continue")
        && eligibleStandbys(cluster, node, domains).stream().noneMatch(ReleaseRules::isStreaming)) {
      throw ClientException.refused(
          "Commits would block without %s, because no other eligible standby is streaming. Repair or retire those standbys first."
              .formatted(node.name()));
    }
  }

  private static void requireRunningPrimary(ClusterLayout cluster) {
    if (!cluster.primary().report().value("in_recovery").equals("f")) {
      throw ClientException.refused(
          cluster.name()
              + " has no running primary. Start it or fail over first. If its hosts are gone, delete it under Inventory.");
    }
  }

  static boolean isSynchronous(ClusterLayout cluster) {
    return cluster.goal() != Durability.ASYNC
        || ManagedStandbyNames.isManaged(
            cluster.primary().report().value("synchronous_standby_names"));
  }

  static boolean endsSynchronousReplication(ClusterLayout cluster, Member retired) {
    return isSynchronous(cluster) && remainingStandbys(cluster, retired).isEmpty();
  }

  /** Whether the node is the last one that meets a remote goal, and others remain. */
  static boolean endsRemoteGoal(ClusterLayout cluster, Member retired, FailureDomains domains) {
    Predicate<Member> remote = meetsRemoteGoal(cluster, domains);
    List<Member> remaining = remainingStandbys(cluster, retired);
    return cluster.promotableStandbys().contains(retired)
        && remote.test(retired)
        && !remaining.isEmpty()
        && remaining.stream().noneMatch(remote);
  }

  private static List<Member> eligibleStandbys(
      ClusterLayout cluster, Member retired, FailureDomains domains) {
    List<Member> remaining = remainingStandbys(cluster, retired);
    List<Member> remote = remaining.stream().filter(meetsRemoteGoal(cluster, domains)).toList();
    return remote.isEmpty() ? remaining : remote;
  }

  private static List<Member> remainingStandbys(ClusterLayout cluster, Member retired) {
    return cluster.promotableStandbys().stream().filter(it -> !it.equals(retired)).toList();
  }

  private static Predicate<Member> meetsRemoteGoal(ClusterLayout cluster, FailureDomains domains) {
    Function<Member, String> region = it -> cluster.inventoryEntry(it).path("region").asText();
    Function<Member, String> place =
        cluster.goal().spansDomains() ? region.andThen(domains::of) : region;
    return it ->
        cluster.goal().isRemote() && !place.apply(it).equals(place.apply(cluster.primary()));
  }

  static boolean isStreaming(Member member) {
    return member.report().value("streaming").equals("t");
  }

  /**
   * Whether a retired node goes on as a standby, perhaps after a restart, and so keeps its login
   * and its slot.
   */
  static boolean remainsStandby(Member member) {
    return member.report().connection("primary_conninfo").isPresent();
  }

  /**
   * Returns the slots of these nodes that are only copies on a server. A disconnected standby keeps
   * its slot wherever it may return to.
   */
  static List<String> unusedSlots(ClusterLayout cluster, Member server, List<Member> owners) {
    return owners.stream()
        .flatMap(it -> it.report().values("primary_slot_name").stream())
        .filter(slot ->
            cluster.members().stream().noneMatch(it -> mayUseSlot(cluster, it, server, slot)))
        .toList();
  }

  private static boolean mayUseSlot(
      ClusterLayout cluster, Member standby, Member server, String slot) {
    if (standby.equals(server)
        || !remainsStandby(standby)
        || !standby.report().value("primary_slot_name").equals(slot)) {
      return false;
    }
    if (isStreaming(standby)) {
      return server.report().values("active_slot").contains(slot);
    }
    List<HostPort> upstream =
        standby.report().connection("primary_conninfo").orElseThrow().addresses();
    return cluster.membersExcept(server).stream()
        .noneMatch(it -> upstream.equals(List.of(it.replicationAddress())));
  }
}
