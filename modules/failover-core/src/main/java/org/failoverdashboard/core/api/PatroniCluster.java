package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * What Patroni says of a cluster (its documentation, "Patroni REST API", {@code GET /cluster}).
 *
 * @param paused it promotes nobody by itself (its documentation, "Pause/Resume mode for the
 *     cluster")
 * @param silence why nobody answered, in words; null where somebody did
 */
public record PatroniCluster(boolean paused, List<Member> members, @Nullable String silence) {
  private static final Set<String> LEADERS = Set.of("leader", "standby_leader");

  /**
   * One that does what it is there for. Patroni 3.0 calls a standby that streams running; later
   * ones say of one with a restore_command whose leader is lost that it is in archive recovery.
   */
  private static final Set<String> WELL = Set.of("running", "streaming", "in archive recovery");

  /**
   * A server as Patroni knows it.
   *
   * @param address where its clients reach it; null where Patroni does not say
   * @param pendingRestart a setting was changed that counts only after a restart
   * @param barred its tags let nobody promote it
   */
  public record Member(
      String name,
      String role,
      String state,
      @Nullable HostPort address,
      boolean pendingRestart,
      boolean barred) {
    /** Without such tags. */
    public Member(
        String name,
        String role,
        String state,
        @Nullable HostPort address,
        boolean pendingRestart) {
      this(name, role, state, address, pendingRestart, false);
    }

    public boolean well() {
      return WELL.contains(state);
    }

    boolean leads() {
      return LEADERS.contains(role);
    }

    /** One that the leader's commits wait for. */
    public boolean synchronous() {
      return role.equals("sync_standby");
    }

    private boolean isAt(HostPort other) {
      return other.equals(address);
    }
  }

  public PatroniCluster {
    members = List.copyOf(members);
  }

  public static PatroniCluster silent(String why) {
    return new PatroniCluster(false, List.of(), why);
  }

  public Optional<Member> leader() {
    return members.stream().filter(Member::leads).findFirst();
  }

  /** The node that leads, as it is declared. */
  public Optional<Node> leader(Cluster cluster) {
    return leader()
        .flatMap(leader ->
            cluster.nodes().stream()
                .filter(node -> member(node).filter(leader::equals).isPresent())
                .findFirst());
  }

  /** Whether it follows a server outside (its documentation, "Standby cluster"). */
  public boolean standbyCluster() {
    return leader().filter(it -> it.role().equals("standby_leader")).isPresent();
  }

  /** By its address, and where that is written in another way by its name. */
  public Optional<Member> member(Node node) {
    return members.stream()
        .filter(member -> member.isAt(node.address()) || member.isAt(node.replicationAddress()))
        .findFirst()
        .or(() -> members.stream().filter(it -> it.name().equals(node.name())).findFirst());
  }
}
