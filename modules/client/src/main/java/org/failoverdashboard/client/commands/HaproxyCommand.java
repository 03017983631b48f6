package org.failoverdashboard.client.commands;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "haproxy",
    description = "Print the complete HAProxy configuration for all clusters and instances.")
final class HaproxyCommand extends ClientCommand {
  @Option(
      names = "--agents",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = "Where HAProxy reaches the instances. Default: their own addresses.")
  List<String> agents = new ArrayList<>();

  @Override
  protected ExitStatus run(ClientSession session) {
    String query =
        agents.isEmpty()
            ? ""
            : "?agents=" + URLEncoder.encode(String.join(",", agents), StandardCharsets.UTF_8);
    String configuration = session.api().get("/haproxy" + query, "text/plain");
    session.printResult(
        JsonTrees.object().put("configuration", configuration), configuration.stripTrailing());
    return ExitStatus.OK;
  }
}
