package org.failoverdashboard.client.commands;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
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
      description =
          "Where HAProxy reaches the instances. Default: their FAILOVER_AGENT_ADDRESS, or their own addresses.")
  List<String> agents = new ArrayList<>();

  @Option(
      names = "--dashboard",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description =
          "Also serve the dashboard on port 443, from these instances. The default port is 9443.")
  List<String> dashboards = new ArrayList<>();

  @Override
  protected ExitStatus run(ClientSession session) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    addParameter(query, "agents", agents);
    addParameter(query, "dashboard", dashboards);
    String configuration = session.api().get("/haproxy" + query, "text/plain");
    session.printResult(
        JsonTrees.object().put("configuration", configuration), configuration.stripTrailing());
    return ExitStatus.OK;
  }

  private static void addParameter(StringJoiner query, String name, List<String> addresses) {
    if (!addresses.isEmpty()) {
      query.add(
          name + "=" + URLEncoder.encode(String.join(",", addresses), StandardCharsets.UTF_8));
    }
  }
}
