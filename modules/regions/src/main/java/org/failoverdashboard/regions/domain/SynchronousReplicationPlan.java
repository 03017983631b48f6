package org.failoverdashboard.regions.domain;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.QuorumStandbyNames;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.postgres.ServerFacts;

/**
 * The changes that enable synchronous replication on all nodes of a cluster.
 *
 * @param primary the current primary
 * @param renamed standbys whose application name differs from their node name
 * @param names the {@code synchronous_standby_names} that lists every node; a user's equivalent
 *     list may be replaced
 * @param streaming how many listed standbys must be streaming before the primary is changed
 */
public record SynchronousReplicationPlan(
    String primary, List<String> renamed, String names, int streaming) {
  /**
   * The current state of a server.
   *
   * @param names its {@code synchronous_standby_names}
   * @param mayLead whether it can be promoted; other standbys must not confirm commits, because a
   *     failover could lose those commits
   */
  public record Server(String node, ServerFacts facts, String names, boolean mayLead) {
    private boolean countsForQuorum() {
      return mayLead || !facts.inRecovery();
    }
  }

  public SynchronousReplicationPlan {
    renamed = List.copyOf(renamed);
  }

  /**
   * @param singleStandbyAllowed whether the user has chosen what happens without a standby
   * @throws InventoryConflictException if synchronous replication cannot be enabled safely
   */
  public static SynchronousReplicationPlan of(List<Server> servers, boolean singleStandbyAllowed) {
    int requiredCount = singleStandbyAllowed ? 1 : QuorumStandbyNames.MIN_STANDBYS;
    List<Server> primaries =
        servers.stream().filter(server -> !server.facts().inRecovery()).toList();
    if (primaries.size() != 1) {
      throw conflictException(
          "The cluster must have exactly one primary, but has %d.".formatted(primaries.size()));
    }
    Server primary = primaries.getFirst();
    long eligibleCount = servers.stream().filter(Server::countsForQuorum).count() - 1;
    long streamingCount = Math.min(primary.facts().standbys().size(), eligibleCount);
    if (streamingCount < requiredCount) {
      throw conflictException(
          "Only %d of the %d required promotable standbys are streaming from %s.%s%s"
              .formatted(
                  streamingCount,
                  requiredCount,
                  primary.node(),
                  streamingCount == 1
                      ? " With a single standby, choose what happens while it is unavailable: set on_no_standby (--on-no-standby) to block or continue."
                      : "",
                  revertHint(servers, eligibleCount)));
    }
    String names =
        QuorumStandbyNames.of(
            servers.stream().filter(Server::countsForQuorum).map(Server::node).toList());
    servers.forEach(server -> requireReplaceable(server.node(), server.names(), names));
    List<String> standbysToRename =
        servers.stream()
            .filter(server -> server.facts().inRecovery())
            .filter(server -> !server.facts().ownName().equals(server.node()))
            .map(Server::node)
            .toList();
    return new SynchronousReplicationPlan(primary.node(), standbysToRename, names, requiredCount);
  }

  /** Explains how to revert if too few nodes remain to update an earlier list. */
  private static String revertHint(List<Server> servers, long eligibleCount) {
    return eligibleCount < QuorumStandbyNames.MIN_STANDBYS
            && servers.stream().anyMatch(it -> QuorumStandbyNames.nodes(it.names()).isPresent())
        ? " Synchronous replication is already enabled. To disable it, restore the"
            + " previous settings on the cluster's inventory page, or run ./failover add with"
            + " --lose-nothing off."
        : "";
  }

  /**
   * Refuses to overwrite a manually chosen value or a fence, which uses the same setting. A list
   * that Failover Dashboard generated may be replaced.
   *
   * @param now the current value
   * @param desired the new value
   */
  public static void requireReplaceable(String node, String now, String desired) {
    if (!ManagedStandbyNames.isReplaceable(now)
        && QuorumStandbyNames.nodes(now).isEmpty()
        && !tokenize(now).equals(tokenize(desired))) {
      throw conflictException(
          "%s already has synchronous_standby_names = '%s', which was not changed. Reset it first, then try again."
              .formatted(node, now));
    }
  }

  /** Ignores order, which does not matter in an ANY list. */
  private static Set<String> tokenize(String setting) {
    return Set.copyOf(List.of(setting.toLowerCase(Locale.ROOT).split("[\"\\s,()]+", -1)));
  }

  private static InventoryConflictException conflictException(String reason) {
    return new InventoryConflictException("", reason);
  }
}
