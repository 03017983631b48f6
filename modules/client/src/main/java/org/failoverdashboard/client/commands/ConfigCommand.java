package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.setup.ConfigOptions;
import org.failoverdashboard.client.setup.ConfigPlan;
import org.failoverdashboard.client.setup.ConfigWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "config",
    description = {
      "Change settings or pg_hba.conf on all nodes, using your SSH access and sudo.",
      "Tests the change on every node first, and reverts it after a failure. Repeat it after an interruption."
    })
final class ConfigCommand extends ChangeCommand {
  private static final String KIND = "CONFIGURE";

  @Mixin ConfigOptions options = new ConfigOptions();

  @Override
  protected ExitStatus run(ClientSession session) {
    ClientJobs.awaitAbandonedJob(session, options.cluster());
    ConfigPlan plan = SetupCommand.inspectHosts(session, () -> new ConfigPlan(session, options));
    if (plan.isAllowed()) {
      new ClientJobs(session, plan.cluster(), KIND, "preview").check(plan.summary());
    }
    if (confirmation.dryRun || !plan.isAllowed() || !(plan.changesNodes() || plan.restarts())) {
      session.printResult(plan.toJson(), plan + "\n\nNothing was changed.");
      return plan.isAllowed() ? ExitStatus.OK : ExitStatus.REFUSED;
    }
    session.printMessage(plan.toString());
    ClientJobs jobs = new ClientJobs(session, plan.cluster(), KIND, requireReason(session));
    confirmation.require(session, "Apply this change?");
    ConfigWriter writer = plan.writer();
    try {
      if (plan.changesNodes()) {
        jobs.run(plan.summary(), writer::apply);
      }
    } catch (ClientException failure) {
      if (writer.isReverted()) {
        jobs.dismissFailed(KIND);
      }
      throw failure;
    }
    if (plan.restarts()) {
      restart(session, plan, writer, jobs);
    }
    session.printResult(plan.toJson(), "Done.");
    return ExitStatus.OK;
  }

  /** Only a server that does not start shows a fault of the change. */
  private static void restart(
      ClientSession session, ConfigPlan plan, ConfigWriter writer, ClientJobs jobs) {
    String advice =
        "\nThe change is stored. To apply it, run 'failover restart %s --pending-only'."
            .formatted(plan.cluster());
    JsonNode job;
    try {
      job =
          PlannedCommand.submit(
              session,
              ApiClient.path("clusters", plan.cluster(), "restart"),
              plan.restartRequest().put("reason", jobs.reason()));
    } catch (ApiException refusal) {
      throw ClientException.failed(refusal.getMessage() + advice, refusal);
    }
    ProgressFollower.announce(session, Progress.ofJob(job));
    job = new ProgressFollower().poll(session, job, Progress::ofJob, Progress::needsUser);
    if (Progress.ofJob(job).status() == ExitStatus.OK) {
      return;
    }
    String node =
        job.path("steps")
            .valueStream()
            .filter(it -> text(it, "state").equals("FAILED"))
            .map(it -> text(it, "node"))
            .findFirst()
            .orElse("");
    if (!writer.hasStopped(node)) {
      throw ClientException.failed(text(job, "detail") + advice);
    }
    jobs.run("Revert: " + plan.summary(), reporter -> writer.revertAndStart(node, reporter));
    jobs.dismissFailed("RESTART");
    throw ClientException.failed(
        "%s\nThe change was reverted, and %s runs again. If another node has already restarted, run 'failover restart %s --pending-only'."
            .formatted(text(job, "detail"), node, plan.cluster()));
  }
}
