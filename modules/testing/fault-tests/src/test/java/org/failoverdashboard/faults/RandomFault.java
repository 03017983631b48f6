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

    private final String descriptionFormat;

    Kind(String descriptionFormat) {
      this.descriptionFormat = descriptionFormat;
    }
  }

  /** Mostly the primary is hit, and mostly nothing else happens. */
  static List<RandomFault> randomFaults(int nodeCount, RandomGenerator random) {
    RandomFault first =
        randomFault(nodeCount, random.nextInt(4) == 0 ? random.nextInt(nodeCount) : 0, random);
    if (random.nextInt(3) > 0) {
      return List.of(first);
    }
    return List.of(first, randomFault(nodeCount, random.nextInt(nodeCount), random));
  }

  private static RandomFault randomFault(int nodeCount, int node, RandomGenerator random) {
    Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
    Duration delay = Duration.ofMillis(random.nextInt(3_000));
    int standby = 1 + random.nextInt(nodeCount - 1);
    return switch (kind) {
      case SWITCHOVER -> new RandomFault(kind, standby, standby, delay);
      case RESTORED -> new RandomFault(kind, standby, standby, delay);
      case DEAF_TO_ONE -> new RandomFault(kind, node, node == standby ? 0 : standby, delay);
      default -> new RandomFault(kind, node, node, delay);
    };
  }

  /**
   * Injects the fault, unless it is a user's request. A node that will be restarted is left
   * stopped.
   */
  void inject(RandomClusterServers servers) throws IOException {
    LabNode target = servers.nodes().get(node);
    switch (kind) {
      case CRASH, CRASH_AND_START -> target.server().killHost();
      case FREEZE -> servers.freeze(target);
      case STOP, RESTART -> target.server().stop(StopMode.FAST);
      case DEAF_TO_THE_PROGRAM -> target.clientProxy().fault(LinkFault.SILENT);
      case CUT_FROM_THE_PROGRAM -> target.clientProxy().fault(LinkFault.CUT);
      case DEAF_TO_ITS_PEERS -> target.replicationProxy().fault(LinkFault.SILENT);
      case DEAF -> {
        target.clientProxy().fault(LinkFault.SILENT);
        target.replicationProxy().fault(LinkFault.SILENT);
      }
      case DEAF_TO_ONE -> servers.partition(node, other);
      case RESTORED -> servers.restoreFromBackup(target);
      case SWITCHOVER, SWITCHOVER_TO_THE_BEST -> {}
    }
  }

  /** Returns the user's request, or empty if this fault is not a request. */
  Optional<Request> operationRequest(List<String> names) {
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

  boolean isOperation() {
    return kind == Kind.SWITCHOVER || kind == Kind.SWITCHOVER_TO_THE_BEST;
  }

  /** The server starts again at once. */
  boolean restartsServer() {
    return kind == Kind.RESTART || kind == Kind.CRASH_AND_START;
  }

  String describe(List<String> names) {
    return kind.descriptionFormat.formatted(names.get(node), names.get(other));
  }
}
