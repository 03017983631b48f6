package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "dismiss-dependent",
    description = "Forget a retired load balancer, application or consumer.")
final class DismissDependentCommand extends ChangeCommand {

  @Parameters(index = "0", paramLabel = "ID", description = "Its id, from 'failover dependents'.")
  String id = "";

  @Parameters(
      index = "1..*",
      paramLabel = "CLUSTER",
      description = "Default: every cluster that lists it.")
  List<String> names = new ArrayList<>();

  @Override
  protected ExitStatus run(ClientSession session) {
    List<String> clusters = findClusters(session.api());
    if (clusters.isEmpty()) {
      throw ClientException.failed(
          "No dependent has the id "
              + id
              + ". The command 'failover dependents CLUSTER' lists the ids.");
    }
    if (!confirmation.dryRun) {
      ObjectNode request = JsonTrees.object().put("reason", requireReason(session));
      clusters.forEach(cluster ->
          session
              .api()
              .post(ApiClient.path("clusters", cluster, "dependents", id, "dismiss"), request));
    }
    ObjectNode result = JsonTrees.object().put("id", id);
    clusters.forEach(result.putArray("clusters")::add);
    session.printResult(
        result,
        "%s %s in %s."
            .formatted(
                confirmation.dryRun ? "Would dismiss" : "Dismissed",
                id,
                String.join(", ", clusters)));
    return ExitStatus.OK;
  }

  private List<String> findClusters(ApiClient api) {
    Stream<String> candidates =
        names.isEmpty()
            ? api.get("/status").path("clusters").valueStream().map(it -> Fields.text(it, "name"))
            : names.stream().distinct();
    return candidates
        .filter(cluster ->
            api.get(ApiClient.path("clusters", cluster, "dependents"))
                .findValuesAsText("id")
                .contains(id))
        .toList();
  }
}
