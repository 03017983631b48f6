package org.failoverdashboard.launcher;

import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.lab.control.LabClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "lab", description = "Inject or clear a fault in the running demo.")
final class LabCommand implements LauncherCommand {
  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description = "kill, stop, start, pause, resume, rejoin, fault or heal.")
  String action = "";

  @Parameters(index = "1", paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Parameters(index = "2", paramLabel = "NODE", description = "The node's name.")
  String node = "";

  @Option(names = "--primary", paramLabel = "NODE", description = "For rejoin: the node to follow.")
  String primary = "";

  @Option(names = "--kind", paramLabel = "KIND", description = "The network fault, such as silent.")
  String kind = "";

  @Option(
      names = "--proxy",
      paramLabel = "NAME",
      description = "Affect only this proxy of the node.")
  String proxy = "";

  @Option(
      names = "--peer",
      paramLabel = "NAME",
      description = "Affect only connections from this peer.")
  String peer = "";

  @Option(names = "--ms", paramLabel = "N", description = "The delay to add.")
  String millis = "";

  @Option(names = "--bytes_per_second", paramLabel = "N", description = "The bandwidth limit.")
  String bytesPerSecond = "";

  @Override
  public boolean isUnprivileged() {
    return true;
  }

  @Override
  public void run(CommandContext commandContext) {
    Map<String, String> parameters =
        new HashMap<>(
            Map.of(
                "cluster",
                cluster,
                "node",
                node,
                "primary",
                primary,
                "kind",
                kind,
                "proxy",
                proxy,
                "peer",
                peer,
                "ms",
                millis,
                "bytes_per_second",
                bytesPerSecond));
    parameters.values().removeIf(String::isEmpty);
    LabClient lab = LabClient.in(DemoDirectory.of(commandContext));
    commandContext.console().print(lab.command(action, parameters));
  }
}
