package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "policy",
    description = "Show or change a cluster's failover policy.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {PolicyCommand.Show.class, PolicyCommand.Change.class})
final class PolicyCommand {

  @Command(name = "show", description = "List the settings and their values.")
  static final class Show extends ViewCommand {
    @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
    String cluster = "";

    @Override
    JsonNode fetch(ApiClient api) {
      return api.get(ApiClient.path("clusters", cluster, "policy"));
    }

    @Override
    String render(JsonNode policy) {
      Table table = new Table("SETTING", "VALUE");
      policy.forEachEntry((name, _) -> table.add(name, PolicySettings.format(policy, name)));
      return table.toString();
    }
  }

  @Command(name = "set", description = "Change the given settings and keep the others.")
  static final class Change extends ClientCommand {
    @Parameters(index = "0", paramLabel = "CLUSTER", description = "The cluster's name.")
    String cluster = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "NAME=VALUE",
        description = "Such as slot_limit=16GB, cool_down=30s or automatic_failover=on.")
    List<String> assignments = new ArrayList<>();

    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    protected ExitStatus run(ClientSession session) {
      String policyPath = ApiClient.path("clusters", cluster, "policy");
      ObjectNode current = (ObjectNode) session.api().get(policyPath);
      ObjectNode changes = PolicySettings.changes(current, assignments);
      Table changeTable = new Table("SETTING", "FROM", "TO");
      changes.forEachEntry((name, _) ->
          changeTable.add(
              name, PolicySettings.format(current, name), PolicySettings.format(changes, name)));
      if (changes.isEmpty()) {
        session.printResult(current, "No changes.");
        return ExitStatus.OK;
      }
      JsonNode planned = session.api().planUpdate(policyPath, changes);
      String plan = changeTable + EditEffects.format(planned);
      if (confirmation.dryRun) {
        session.printResult(current.deepCopy().setAll(changes), plan + "\n\nNothing was changed.");
      } else {
        session.printMessage(plan);
        confirmation.require(session, "Change the policy of " + cluster + "?");
        session.printResult(
            confirmation.yes
                ? session.api().update(policyPath, changes)
                : session.api().updateAsPlanned(policyPath, changes, planned),
            "\nApplied.");
      }
      return ExitStatus.OK;
    }
  }
}
