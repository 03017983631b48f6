package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create-key",
    description = "Create an API key, and print only its secret. It cannot be shown again.")
final class CreateKeyCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The name that the audit log shows.")
  String name = "";

  @Option(
      names = "--roles",
      paramLabel = "ROLE[:CLUSTER]",
      split = ",",
      required = true,
      description = "viewer, operator, admin or auditor.")
  List<String> roles = new ArrayList<>();

  @Option(names = "--days", paramLabel = "N", description = "Its lifetime. Default: 90.")
  @Nullable Integer days;

  @Override
  protected ExitStatus run(ClientSession session) {
    ObjectNode request = JsonTrees.object().put("name", name).put("expires_in_days", days);
    roles.forEach(request.putArray("grants")::add);
    JsonNode key = session.api().post("/keys", request);
    session.printResult(key, Fields.text(key, "secret"));
    return ExitStatus.OK;
  }
}
