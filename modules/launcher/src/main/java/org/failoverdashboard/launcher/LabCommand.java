package org.failoverdashboard.launcher;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.lab.control.LabClient;

/** Implements {@code ./failover lab}, which injects and clears faults in the running demo. */
final class LabCommand {
  private static final Set<String> OPTIONS =
      Set.of("primary", "kind", "proxy", "peer", "ms", "bytes_per_second");

  private LabCommand() {}

  static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, OPTIONS);
    if (parsed.words().size() != 3) {
      throw new LauncherException(
          "Usage: ./failover lab COMMAND CLUSTER NODE. The commands are kill, stop,"
              + " start, pause, resume, rejoin, fault and heal.");
    }
    Map<String, String> parameters = new HashMap<>(parsed.options());
    parameters.put("cluster", parsed.words().get(1));
    parameters.put("node", parsed.words().get(2));
    LabClient lab = LabClient.in(DemoCommand.directory(commandContext));
    commandContext.console().print(lab.command(parsed.words().getFirst(), parameters));
  }
}
