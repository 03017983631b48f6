package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "failover",
    description = {
      "Promote a standby after the primary has failed.",
      "This can lose commits. Use switchover while the primary accepts writes."
    })
final class FailoverCommand extends OperationCommand {
  @Option(
      names = "--target",
      paramLabel = "NODE",
      description = "The new primary. Default: the best standby.")
  @Nullable String target;

  @Option(
      names = "--override",
      paramLabel = "ID",
      split = ",",
      description = "Override a guard that the plan names, such as cool-down.")
  List<String> overrides = new ArrayList<>();

  FailoverCommand() {
    super("failover", DecisionOutcome.FAIL_OVER);
  }

  @Override
  ObjectNode request() {
    ObjectNode request = JsonTrees.object().put("target", target);
    overrides.forEach(request.putArray("override")::add);
    return request;
  }

  @Override
  String question() {
    return "Fail over " + cluster + "?";
  }
}
