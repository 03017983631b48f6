package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster as reported by its failover manager. Roles and states use the names of
 * Patroni's {@code GET /cluster}.
 *
 * @param paused whether the manager is in maintenance mode and does not fail over automatically
 * @param silence why its API did not respond; null if it did
 * @param denial why the API denies changes from this instance; null if it is not known to
 * @param topology null unless this is a CloudNativePG cluster in a distributed topology
 */
public record ManagerStatus(
    boolean paused,
    List<Member> members,
    @Nullable String silence,
    @Nullable String denial,
    FailoverManager manager,
    @Nullable ReplicaTopology topology) {
  private static final Set<String> LEADER_ROLES = Set.of("leader", "standby_leader");

  /**
   * The healthy member states. Patroni 3.0 reports a streaming standby as running. Later versions
   * report archive recovery for a standby that has a restore_command and has lost its leader.
   */
  private static final Set<String> HEALTHY_STATES =
      Set.of("running", "streaming", "in archive recovery");

  /**
   * A Patroni member or a CloudNativePG pod.
   *
   * @param address its client address; null if Patroni does not report one
   * @param pendingRestart whether a changed setting requires a restart
   * @param barred whether its tags exclude it from promotion
   */
  public record Member(
      String name,
      String role,
      String state,
      @Nullable HostPort address,
      boolean pendingRestart,
      boolean barred) {
    /** Creates a member whose tags allow promotion. */
    public Member(
        String name,
        String role,
        String state,
        @Nullable HostPort address,
        boolean pendingRestart) {
      this(name, role, state, address, pendingRestart, false);
    }

    public boolean healthy() {
      return HEALTHY_STATES.contains(state);
    }

    boolean isLeader() {
      return LEADER_ROLES.contains(role);
    }

    /** Whether this is a synchronous standby. */
    public boolean synchronous() {
      return role.equals("sync_standby");
    }

    private boolean isAt(HostPort other) {
      return other.equals(address);
    }
  }

  public ManagerStatus {
    members = List.copyOf(members);
  }

  public ManagerStatus(boolean paused, List<Member> members, @Nullable String unresponsiveReason) {
    this(paused, members, unresponsiveReason, null);
  }

  /** Creates the state of a Patroni cluster. */
  public ManagerStatus(
      boolean paused,
      List<Member> members,
      @Nullable String unresponsiveReason,
      @Nullable String denialReason) {
    this(paused, members, unresponsiveReason, denialReason, FailoverManager.PATRONI, null);
  }

  public static ManagerStatus unresponsive(String reason) {
    return unresponsive(FailoverManager.PATRONI, reason);
  }

  public static ManagerStatus unresponsive(FailoverManager manager, String reason) {
    return new ManagerStatus(false, List.of(), reason, null, manager, null);
  }

  public Optional<Member> leader() {
    return members.stream().filter(Member::isLeader).findFirst();
  }

  /** Returns the inventory node of the leader. */
  public Optional<Node> leader(Cluster cluster) {
    return leader()
        .flatMap(leader ->
            cluster.nodes().stream()
                .filter(node -> member(node).filter(leader::equals).isPresent())
                .findFirst());
  }

  /** Whether this is a standby cluster, which replicates from an external server. */
  public boolean standbyCluster() {
    return leader().filter(it -> it.role().equals("standby_leader")).isPresent();
  }

  /** Finds the member for a node by address, or failing that by name. */
  public Optional<Member> member(Node node) {
    return members.stream()
        .filter(member -> member.isAt(node.address()) || member.isAt(node.replicationAddress()))
        .findFirst()
        .or(() -> members.stream().filter(it -> it.name().equals(node.name())).findFirst());
  }
}
