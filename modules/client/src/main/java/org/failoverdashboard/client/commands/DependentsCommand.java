package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "dependents",
    description = "List the load balancers, applications and consumers of a cluster.")
final class DependentsCommand extends ViewCommand {

  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Override
  JsonNode fetch(ApiClient api) {
    return api.get(ApiClient.path("clusters", cluster, "dependents"));
  }

  @Override
  String render(JsonNode view) {
    Table table = new Table("ID", "STATUS", "SINCE", "DEPENDENT");
    for (JsonNode it : view.path("items")) {
      table.add(
          Fields.text(it, "id"),
          Fields.label(it, "status"),
          Fields.timestamp(it, "since"),
          Fields.text(it, "description"));
    }
    return table.orElse("No dependents have been observed.");
  }
}
