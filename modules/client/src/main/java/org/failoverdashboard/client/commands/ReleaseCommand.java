package org.failoverdashboard.client.commands;

import java.util.function.Supplier;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.setup.PlanStep;
import org.failoverdashboard.client.setup.ReleaseOptions;
import org.failoverdashboard.client.setup.ReleasePlan;
import org.failoverdashboard.client.setup.ReleasePlanner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "release",
    description = {
      "Undo setup for a cluster, or retire one node, using your SSH access and sudo.",
      "Shows one plan first. Replication continues, and no server restarts. Repeat it after an interruption."
    })
final class ReleaseCommand extends ClientCommand {
  @Mixin ReleaseOptions options = new ReleaseOptions();
  @Mixin Confirmation confirmation = new Confirmation();

  @Override
  protected ExitStatus run(ClientSession session) {
    ReleasePlan plan =
        SetupCommand.inspectHosts(session, () -> ReleasePlanner.plan(session, options));
    if (confirmation.dryRun || plan.steps().isEmpty()) {
      session.printResult(plan.toJson(), plan + "\n\nNothing was changed.");
      return ExitStatus.OK;
    }
    session.printMessage(plan + "\n");
    confirmation.require(session, "Apply this plan?");
    Supplier<String> protection = plan.protection();
    if (protection == null) {
      plan.steps().forEach(step -> step.apply(session));
    } else {
      PlanStep.applyAll(session, plan.steps(), protection);
      session.printMessage(protection.get());
    }
    session.printResult(plan.toJson(), "Done.\n\n" + plan.haproxy());
    return ExitStatus.OK;
  }
}
