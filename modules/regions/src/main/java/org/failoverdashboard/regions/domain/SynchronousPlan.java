package org.failoverdashboard.regions.domain;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.postgres.QuorumList;

/**
 * How commits come to wait for a standby, whichever server of a cluster is its primary.
 *
 * @param primary the node that takes writes now
 * @param renamed standbys that stream under another name than their node's
 * @param names {@code synchronous_standby_names} for every server: none waits for itself
 * @param streaming so many standbys have to stream under these names before the primary waits: one
 *     outside of the inventory never does
 */
public record SynchronousPlan(String primary, List<String> renamed, String names, int streaming) {
  /**
   * A server as it was found.
   *
   * @param names its {@code synchronous_standby_names}
   * @param mayLead whether it may be promoted: of a commit that only another one holds, nobody that
   *     may take over would have it
   */
  public record Server(String node, ServerFacts facts, String names, boolean mayLead) {
    private boolean counts() {
      return mayLead || !facts.inRecovery();
    }
  }

  public SynchronousPlan {
    renamed = List.copyOf(renamed);
  }

  /**
   * @throws InventoryConflictException when commits of this cluster are better left as they are
   */
  public static SynchronousPlan of(List<Server> servers) {
    List<Server> primaries =
        servers.stream().filter(server -> !server.facts().inRecovery()).toList();
    if (primaries.size() != 1) {
      throw refused("Of its servers %d take writes, where one should.".formatted(primaries.size()));
    }
    Server primary = primaries.getFirst();
    long counting = servers.stream().filter(Server::counts).count() - 1;
    long streaming = Math.min(primary.facts().standbys().size(), counting);
    if (streaming < QuorumList.FEWEST_STANDBYS) {
      throw refused(
          "Of its standbys that may be promoted %d stream from %s, and two are needed: with one, writes would stop whenever it is away.%s"
              .formatted(streaming, primary.node(), wayBack(servers, counting)));
    }
    String names =
        QuorumList.of(servers.stream().filter(Server::counts).map(Server::node).toList());
    servers.forEach(server -> refuseOther(server.node(), server.names(), names));
    List<String> renamed =
        servers.stream()
            .filter(server -> server.facts().inRecovery())
            .filter(server -> !server.facts().ownName().equals(server.node()))
            .map(Server::node)
            .toList();
    return new SynchronousPlan(primary.node(), renamed, names, QuorumList.FEWEST_STANDBYS);
  }

  /** Where too few nodes are left for an earlier list to be brought in line. */
  private static String wayBack(List<Server> servers, long counting) {
    return counting < QuorumList.FEWEST_STANDBYS
            && servers.stream().anyMatch(it -> QuorumList.nodes(it.names()).isPresent())
        ? " Its commits wait already. To end that: Give back what was there before, on the cluster's page in the inventory, or ./failover add with --lose-nothing off."
        : "";
  }

  /**
   * What somebody chose stays, and so does a fence, which stands in the same setting. An earlier
   * list of this program does not: nodes were added since, or deleted.
   *
   * @param now what the server has
   * @param wanted what it is to have
   */
  public static void refuseOther(String node, String now, String wanted) {
    if (!now.isBlank() && QuorumList.nodes(now).isEmpty() && !words(now).equals(words(wanted))) {
      throw refused(
          "%s has synchronous_standby_names = '%s' already, which is left as it is. To have it changed here, reset it first."
              .formatted(node, now));
    }
  }

  /** Of any one that is waited for it does not matter in which order they are named. */
  private static Set<String> words(String setting) {
    return Set.copyOf(List.of(setting.toLowerCase(Locale.ROOT).split("[\"\\s,()]+", -1)));
  }

  private static InventoryConflictException refused(String reason) {
    return new InventoryConflictException("", reason);
  }
}
