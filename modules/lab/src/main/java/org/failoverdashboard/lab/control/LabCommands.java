package org.failoverdashboard.lab.control;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;

/** Implements the lab's control commands. Each returns a message for the user. */
record LabCommands(Lab lab, LabSimulations simulations) {

  /**
   * Runs a command.
   *
   * @return empty when there is no such command
   * @throws LabException when it cannot be done, or a parameter is missing or wrong
   */
  Optional<String> run(String command, Map<String, String> arguments) {
    Parameters parameters = new Parameters(arguments);
    return switch (command) {
      case "kill" -> Optional.of(killNode(parameters));
      case "stop" -> Optional.of(stopNode(parameters));
      case "start" -> Optional.of(startNode(parameters));
      case "pause" -> Optional.of(pauseNode(parameters));
      case "resume" -> Optional.of(resumeNode(parameters));
      case "rejoin" -> Optional.of(rejoinNode(parameters));
      case "rebuild" -> Optional.of(stopNode(parameters) + " " + rejoinNode(parameters));
      case "restart" -> Optional.of(stopNode(parameters) + " " + startNode(parameters));
      case "reach" -> Optional.of(reachHost(parameters));
      case "fault" -> Optional.of(injectFault(parameters));
      case "heal" -> Optional.of(healNode(parameters));
      case "simulate" -> Optional.of(simulations.begin(parameters));
      case "end" -> Optional.of(simulations.end(parameters.required("id")));
      default -> Optional.empty();
    };
  }

  private String killNode(Parameters parameters) {
    LabNode node = requireNode(parameters);
    node.server().killHost();
    return node.name() + " was killed.";
  }

  private String stopNode(Parameters parameters) {
    LabNode node = requireNode(parameters);
    node.server().stop(StopMode.FAST);
    return node.name() + " is stopped.";
  }

  private String startNode(Parameters parameters) {
    LabNode node = requireNode(parameters);
    if (node.server().isRunning()) {
      return node.name() + " is already running.";
    }
    if (!node.server().isInitialised()) {
      throw new LabException(node.name() + " has no data left: rejoin it instead.");
    }
    node.server().start();
    return node.name() + " is running.";
  }

  private String pauseNode(Parameters parameters) {
    LabNode node = requireRunningNode(parameters);
    node.server().pause();
    return node.name() + " is frozen.";
  }

  private String resumeNode(Parameters parameters) {
    LabNode node = requireRunningNode(parameters);
    node.server().resume();
    return node.name() + " was resumed.";
  }

  private String rejoinNode(Parameters parameters) {
    LabCluster cluster = lab.cluster(parameters.required("cluster"));
    LabNode node = cluster.node(parameters.required("node"));
    String primary = parameters.optional("primary").orElseGet(() -> primaryOf(cluster));
    return cluster.rejoin(node.name(), primary)
        ? node.name() + " streams from " + primary + "."
        : node.name() + " streamed from " + primary + " already.";
  }

  /** A fault that separates the instances from a server also separates them from its host. */
  private String reachHost(Parameters parameters) {
    LabNode node = requireNode(parameters);
    if (!node.clientProxy().isPassable()) {
      throw new LabException("The host of " + node.name() + " is unreachable.");
    }
    return "The host of " + node.name() + " is reachable.";
  }

  private static String primaryOf(LabCluster cluster) {
    return cluster
        .primary()
        .orElseThrow(() -> new LabException("Cluster " + cluster.name() + " has no primary now."))
        .name();
  }

  /**
   * {@code proxy} is clients, replication or both; {@code peer} narrows replication to one node.
   */
  private String injectFault(Parameters parameters) {
    LabNode node = requireNode(parameters);
    LinkFault fault = parseFault(parameters);
    String proxy = parameters.optional("proxy").orElse("both");
    Optional<String> peerName = parameters.optional("peer");
    switch (proxy) {
      case "clients" -> node.clientProxy().fault(fault);
      case "replication" -> injectReplicationFault(node, peerName, fault);
      case "both" -> {
        node.clientProxy().fault(fault);
        injectReplicationFault(node, peerName, fault);
      }
      default ->
          throw new LabException("proxy must be clients, replication or both, not " + proxy + ".");
    }
    return "The links of " + node.name() + " were changed.";
  }

  private static void injectReplicationFault(LabNode node, Optional<String> peer, LinkFault fault) {
    peer.ifPresentOrElse(
        name -> node.replicationProxy().fault(name, fault),
        () -> node.replicationProxy().fault(fault));
  }

  private static LinkFault parseFault(Parameters parameters) {
    String faultKind = parameters.required("kind");
    return switch (faultKind) {
      case "none" -> LinkFault.NONE;
      case "silent" -> LinkFault.SILENT;
      case "silent_to_server" -> LinkFault.SILENT_TO_SERVER;
      case "silent_from_server" -> LinkFault.SILENT_FROM_SERVER;
      case "cut" -> LinkFault.CUT;
      case "delay" -> LinkFault.delayed(Duration.ofMillis(parameters.requirePositive("ms")));
      case "throttle" -> LinkFault.throttled(parameters.requirePositive("bytes_per_second"));
      default ->
          throw new LabException(
              "kind must be none, silent, silent_to_server, silent_from_server, cut, delay or"
                  + " throttle, not "
                  + faultKind
                  + ".");
    };
  }

  private String healNode(Parameters parameters) {
    LabNode node = requireNode(parameters);
    node.clientProxy().heal();
    node.replicationProxy().heal();
    return "The links of " + node.name() + " were restored.";
  }

  private LabNode requireNode(Parameters parameters) {
    return lab.cluster(parameters.required("cluster")).node(parameters.required("node"));
  }

  private LabNode requireRunningNode(Parameters parameters) {
    LabNode node = requireNode(parameters);
    if (!node.server().isRunning()) {
      throw new LabException(node.name() + " is not running.");
    }
    return node;
  }

  /** The parameters of a command to the lab. */
  record Parameters(Map<String, String> values) {
    Optional<String> optional(String name) {
      return Optional.ofNullable(values.get(name)).filter(value -> !value.isBlank());
    }

    String required(String name) {
      return optional(name)
          .orElseThrow(() -> new LabException("Parameter " + name + " is missing."));
    }

    long requirePositive(String name) {
      String value = required(name);
      try {
        long number = Long.parseLong(value);
        if (number > 0) {
          return number;
        }
      } catch (NumberFormatException e) {
        // Reported below.
      }
      throw new LabException(
          "Parameter " + name + " must be a positive number, not " + value + ".");
    }
  }
}
