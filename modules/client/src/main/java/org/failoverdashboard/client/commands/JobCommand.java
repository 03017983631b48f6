package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.client.setup.HostPatcher;
import org.failoverdashboard.client.setup.SshOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts, resumes or cancels a maintenance job. */
abstract class JobCommand extends PlannedCommand {
  @Parameters(index = "0", paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Option(
      names = "--resume",
      order = 40,
      description = "Continue the failed job with its original options.")
  boolean resume;

  @Option(names = "--cancel", order = 41, description = "Cancel the running or failed job.")
  boolean cancel;

  /** Whether this command line refers to the job. */
  abstract boolean matches(JsonNode job);

  /** Throws if this command line cannot continue the job. */
  void checkResume(JsonNode job) {}

  @Override
  protected ExitStatus run(ClientSession session) {
    if (resume && cancel) {
      throw ClientException.usage("--resume and --cancel cannot be combined.");
    }
    if (!resume && !cancel) {
      return super.run(session);
    }
    Set<String> eligibleStates = resume ? Set.of("FAILED") : Set.of("FAILED", "RUNNING");
    JsonNode job =
        listJobs(session.api(), cluster)
            .filter(this::matches)
            .findFirst()
            .filter(newestJob -> eligibleStates.contains(text(newestJob, "state")))
            .orElseThrow(() ->
                ClientException.refused(
                    cluster + " has no such job to " + (resume ? "resume." : "cancel.")));
    String jobPath = Progress.ofJob(job).path();
    return resume
        ? resumeJob(session, job, jobPath)
        : apply(
            session,
            jobPath,
            "cancel",
            JsonTrees.object(),
            "cancel the remaining steps of the " + label(job, "kind"));
  }

  static Stream<JsonNode> listJobs(ApiClient api, String cluster) {
    return api.get(ApiClient.path("clusters", cluster, "jobs")).path("items").valueStream();
  }

  private ExitStatus resumeJob(ClientSession session, JsonNode job, String path) {
    checkResume(job);
    Table steps = new Table("STATE", "STEP");
    job.path("steps").forEach(step -> steps.add(label(step, "state"), text(step, "description")));
    if (confirmation.dryRun) {
      session.printResult(job, steps.toString());
      return ExitStatus.OK;
    }
    session.printMessage(steps.toString());
    ObjectNode request = JsonTrees.object().put("reason", requireReason(session));
    confirmation.require(session, "Resume the " + label(job, "kind") + "?");
    return follower.followNew(session, submit(session, path + "/resume", request), Progress::ofJob);
  }

  @Override
  final Plan plan(JsonNode preview) {
    return Plan.ofJob(preview);
  }

  @Override
  final ExitStatus start(ClientSession session, ObjectNode request, JsonNode preview) {
    return follower.followNew(session, submit(session, path(), request, preview), Progress::ofJob);
  }

  @Command(
      name = "restart",
      description = "Restart a cluster's nodes one at a time, with a switchover.")
  static final class Restart extends JobCommand {
    @Option(
        names = "--target",
        paramLabel = "NODE",
        description = "The switchover target. Default: the best standby.")
    @Nullable String target;

    @Option(
        names = "--switch-back",
        description = "Switch back to the original primary at the end.")
    boolean switchBack;

    @Option(names = "--pending-only", description = "Restart only nodes with a pending restart.")
    boolean pendingOnly;

    @Option(
        names = "--in-place",
        description = "Allow restarting the primary without a switchover, which interrupts writes.")
    boolean inPlace;

    @Option(
        names = "--run",
        paramLabel = "COMMAND",
        description =
            "Run this as root on each host before its restart, using your SSH access and sudo.")
    @Nullable String command;

    @Option(names = "--reboot", description = "Reboot each host, after the command.")
    boolean reboot;

    @Mixin SshOptions ssh = new SshOptions();
    @Mixin SwitchoverOverrides overrides = new SwitchoverOverrides();

    private boolean patches() {
      return command != null || reboot;
    }

    @Override
    protected ExitStatus run(ClientSession session) {
      if (patches() && !cancel) {
        if (inPlace || pendingOnly || follower.noWait || (command != null && command.isBlank())) {
          throw ClientException.usage(
              "--run needs a command. It and --reboot cannot be combined with --in-place, --pending-only or --no-wait.");
        }
        ClientJobs.awaitAbandonedJob(session, cluster);
        HostPatcher patcher =
            SetupCommand.inspectHosts(
                session, () -> new HostPatcher(session, ssh, cluster, command, reboot));
        session.printMessage(patcher.describe());
        follower.participant = patcher::executePendingStep;
      }
      return super.run(session);
    }

    /** The job does not store the command, so that no instance can choose what runs as root. */
    @Override
    void checkResume(JsonNode job) {
      if (patches() != Progress.ofJob(job).needsClient()) {
        throw ClientException.usage(
            patches()
                ? "The failed job does not patch the hosts. Cancel it, and start a new one."
                : "The failed job patches the hosts. Give its --run and --reboot again, with --resume.");
      }
    }

    @Override
    String path() {
      return ApiClient.path("clusters", cluster, "restart");
    }

    @Override
    ObjectNode request() {
      // Earlier servers reject the field.
      return (patches() ? overrides.newRequest().put("patch", true) : overrides.newRequest())
          .put("target", target)
          .put("switch_back", switchBack)
          .put("pending_only", pendingOnly)
          .put("in_place", inPlace);
    }

    @Override
    String question() {
      return "Restart " + cluster + "?";
    }

    @Override
    boolean matches(JsonNode job) {
      return text(job, "kind").equals("RESTART");
    }
  }

  @Command(
      name = "rebuild",
      description = "Replace a standby's data with a new copy from the primary, or rewind it.")
  static final class Rebuild extends JobCommand {
    @Parameters(index = "1", paramLabel = "NODE", description = "The standby's name.")
    String node = "";

    @Option(
        names = "--rewind",
        description = "Save its diverged WAL and rewind it. Copy it only if that is impossible.")
    boolean rewind;

    @Override
    ObjectNode request() {
      // Earlier servers reject the field.
      return rewind ? super.request().put("rewind", true) : super.request();
    }

    @Override
    String path() {
      return ApiClient.path("clusters", cluster, "nodes", node, "rebuild");
    }

    @Override
    String question() {
      return (rewind ? "Rewind " : "Replace the data of ") + node + "?";
    }

    @Override
    boolean matches(JsonNode job) {
      return text(job, "kind").equals("REBUILD")
          && job.path("steps").findValuesAsText("node").contains(node);
    }
  }
}
