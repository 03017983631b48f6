package org.failoverdashboard.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.jspecify.annotations.Nullable;

/**
 * A randomly generated fault.
 *
 * @param node the node index; the first is the primary
 * @param other the other end of a link, or the node itself
 * @param later the delay after the previous fault
 */
record RandomFault(Kind kind, int node, int other, Duration later) {
  enum Kind {
    CRASH("the host of %s dies"),
    FREEZE("the host of %s freezes"),
    STOP("%s is shut down cleanly"),
    RESTART("%s is restarted cleanly"),
    CRASH_AND_START("the host of %s dies and starts again"),
    DEAF_TO_THE_PROGRAM("%s is partitioned from Failover Dashboard"),
    CUT_FROM_THE_PROGRAM("connections from Failover Dashboard to %s are refused"),
    DEAF_TO_ITS_PEERS("%s is partitioned from its standbys"),
    DEAF("%s is partitioned from Failover Dashboard and its standbys"),
    DEAF_TO_ONE("%s is partitioned from %s"),
    RESTORED("%s is restored from last night's backup, as a server of its own"),
    SWITCHOVER("an operator requests a switchover to %s"),
    SWITCHOVER_TO_THE_BEST("an operator requests a switchover to the best standby");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  /** Mostly the primary is hit, and mostly nothing else happens. */
  static List<RandomFault> of(int nodes, RandomGenerator random) {
    RandomFault first = one(nodes, random.nextInt(4) == 0 ? random.nextInt(nodes) : 0, random);
    if (random.nextInt(3) > 0) {
      return List.of(first);
    }
    return List.of(first, one(nodes, random.nextInt(nodes), random));
  }

  private static RandomFault one(int nodes, int node, RandomGenerator random) {
    Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
    Duration later = Duration.ofMillis(random.nextInt(3_000));
    int standby = 1 + random.nextInt(nodes - 1);
    return switch (kind) {
      case SWITCHOVER -> new RandomFault(kind, standby, standby, later);
      case RESTORED -> new RandomFault(kind, standby, standby, later);
      case DEAF_TO_ONE -> new RandomFault(kind, node, node == standby ? 0 : standby, later);
      default -> new RandomFault(kind, node, node, later);
    };
  }

  /** Makes it happen, unless it is an order; whoever is to start again stands still then. */
  void strike(RandomClusterServers servers) throws IOException {
    LabNode hit = servers.nodes().get(node);
    switch (kind) {
      case CRASH, CRASH_AND_START -> hit.server().killHost();
      case FREEZE -> servers.freeze(hit);
      case STOP, RESTART -> hit.server().stop(StopMode.FAST);
      case DEAF_TO_THE_PROGRAM -> hit.clientProxy().fault(LinkFault.SILENT);
      case CUT_FROM_THE_PROGRAM -> hit.clientProxy().fault(LinkFault.CUT);
      case DEAF_TO_ITS_PEERS -> hit.replicationProxy().fault(LinkFault.SILENT);
      case DEAF -> {
        hit.clientProxy().fault(LinkFault.SILENT);
        hit.replicationProxy().fault(LinkFault.SILENT);
      }
      case DEAF_TO_ONE -> servers.separate(node, other);
      case RESTORED -> servers.restore(hit);
      case SWITCHOVER, SWITCHOVER_TO_THE_BEST -> {}
    }
  }

  /** What somebody orders; empty where it just happens. */
  Optional<Request> order(List<String> names) {
    return switch (kind) {
      case SWITCHOVER -> Optional.of(switchover(names.get(node)));
      case SWITCHOVER_TO_THE_BEST -> Optional.of(switchover(null));
      default -> Optional.empty();
    };
  }

  private static Request switchover(@Nullable String target) {
    return new Request(
        RandomCluster.NAME, Operation.Kind.SWITCHOVER, target, List.of(), "by chance");
  }

  boolean isOrder() {
    return kind == Kind.SWITCHOVER || kind == Kind.SWITCHOVER_TO_THE_BEST;
  }

  /** The server starts again at once. */
  boolean startsAgain() {
    return kind == Kind.RESTART || kind == Kind.CRASH_AND_START;
  }

  String inWords(List<String> names) {
    return kind.words.formatted(names.get(node), names.get(other));
  }
}
