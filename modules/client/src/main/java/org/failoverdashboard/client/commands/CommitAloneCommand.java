package org.failoverdashboard.client.commands;

import org.failoverdashboard.core.api.DecisionOutcome;
import picocli.CommandLine.Command;

@Command(
    name = "commit-alone",
    description = "Let a primary commit without its unavailable synchronous standbys.")
final class CommitAloneCommand extends OperationCommand {
  CommitAloneCommand() {
    super("commit-alone", DecisionOutcome.RELEASE);
  }

  @Override
  String question() {
    return "Let " + cluster + " commit without a standby?";
  }
}
