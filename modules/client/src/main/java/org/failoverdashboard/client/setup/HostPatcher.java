package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.common.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's command on each host of a rolling restart, and reboots it, when its turn comes.
 */
public final class HostPatcher {
  private static final Duration BOOT_TIMEOUT = Duration.ofMinutes(10);

  /** An upgrade may restart sshd or the network. */
  private static final Duration SSH_OUTAGE = Duration.ofMinutes(1);

  private final ClientSession session;
  private final OperatorSsh ssh;
  private final @Nullable String command;
  private final boolean reboot;
  private final ClusterLayout cluster;
  private final Set<String> startedSteps = new HashSet<>();

  /** Tests SSH and sudo on all hosts. */
  public HostPatcher(
      ClientSession session,
      SshOptions options,
      String name,
      @Nullable String command,
      boolean reboot) {
    this.session = session;
    this.ssh = options.connect(session);
    this.command = command;
    this.reboot = reboot;
    this.cluster =
        new HostInspector(session.api(), it -> run(it, new ShellScript(), "inspect")).inspect(name);
    if (reboot) {
      cluster.reachableMembers().forEach(HostPatcher::requireRebootable);
    }
  }

  private static void requireRebootable(Member member) {
    if (member.report().value("systemd").isEmpty()) {
      throw ClientException.refused(
          "--reboot needs systemd, which " + member.name() + " does not run.");
    }
    if (member.report().value("boot_id").equals(localBootId())) {
      throw ClientException.refused(
          "This command runs on the host of "
              + member.name()
              + ", which it would reboot. Run it elsewhere.");
    }
  }

  private static String localBootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException _) {
      return ""; // Only Linux has the file, and only Linux hosts are rebooted.
    }
  }

  public String describe() {
    return "Before each restart, with your SSH access and as root: "
        + (command == null ? "" : command + (reboot ? ", then " : ""))
        + (reboot ? "a reboot" : "");
  }

  /** Executes the job's step if it is waiting for this client. The job reports any failure. */
  public void executePendingStep(JsonNode job) {
    for (JsonNode step : job.path("steps")) {
      if (step.path("action").asText().equals("PATCH")
          && step.path("state").asText().equals("RUNNING")
          && startedSteps.add(step.path("started_at").asText())) {
        try {
          new StepReporter(session, job, step)
              .run(Duration.ZERO, reporter -> patch(member(step.path("node").asText()), reporter));
        } catch (ClientException failure) {
          session.terminal().printError(String.valueOf(failure.getMessage()));
        }
      }
    }
  }

  private Member member(String name) {
    return cluster.reachableMembers().stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            ClientException.failed("The host of " + name + " was not reachable at the start."));
  }

  private void patch(Member member, StepReporter reporter) {
    awaitProtectedGroup(member, reporter);
    HostReport before = run(member.address(), new ShellScript(), "inspect");
    if (command != null) {
      reporter.begin("Run the command on " + member.name());
      runCommand(member, command, reporter);
    }
    if (reboot) {
      reboot(member, before, reporter);
      awaitProtectedGroup(member, reporter);
    }
    reporter.print("Before: " + before.value("versions"));
    reporter.print(
        "After: " + run(member.address(), new ShellScript(), "inspect").value("versions"));
  }

  private void runCommand(Member member, String text, StepReporter reporter) {
    ShellScript start = new ShellScript().set("COMMAND", text);
    while (!run(member.address(), start, "start").values("busy").isEmpty()) {
      reporter.print("An earlier command is still running there.");
      follow(member, reporter);
      reporter.send();
    }
    String exitCode = follow(member, reporter);
    if (!exitCode.equals("0")) {
      throw ClientException.failed(
          "The command on %s ended with exit code %s. Its output is in /var/log/failover-run.log there."
              .formatted(member.name(), exitCode));
    }
  }

  /** Prints the output of the host's command, and returns its exit code. */
  private String follow(Member member, StepReporter reporter) {
    long linesRead = 0;
    while (true) {
      HostReport report =
          await(
              member,
              new ShellScript().set("LINES_READ", linesRead),
              "poll",
              SSH_OUTAGE,
              _ -> true);
      report.values("output").forEach(reporter::print);
      linesRead = report.number("lines");
      if (!report.value("exit_code").isEmpty()) {
        return report.value("exit_code");
      }
    }
  }

  private void reboot(Member member, HostReport before, StepReporter reporter) {
    reporter.beginReboot("Reboot " + member.name(), !before.values("instance").isEmpty());
    try {
      run(member.address(), new ShellScript(), "reboot");
    } catch (OperatorSsh.UnreachableException _) {
      // The shutdown can close the connection first.
    }
    await(
        member,
        new ShellScript(),
        "inspect",
        BOOT_TIMEOUT,
        report ->
            !report.value("boot_id").equals(before.value("boot_id"))
                && List.of("running", "degraded").contains(report.value("systemd")));
  }

  /** A host that is starting or stopping also refuses logins, and may lack its data volume. */
  private HostReport await(
      Member member,
      ShellScript script,
      String action,
      Duration timeout,
      Predicate<HostReport> test) {
    long startNanos = session.time().nanoTime();
    String cause = "It has not finished its reboot.";
    while (session.time().nanoTime() - startNanos < timeout.toNanos()) {
      try {
        HostReport report = run(member.address(), script, action);
        if (test.test(report)) {
          return report;
        }
      } catch (ClientException failure) {
        cause = String.valueOf(failure.getMessage());
      }
      session.sleep(Duration.ofSeconds(1));
    }
    throw ClientException.failed(
        "The host of %s did not return within %d minutes. %s"
            .formatted(member.name(), timeout.toMinutes(), cause));
  }

  /** A group continues without one member, but not without two. */
  private void awaitProtectedGroup(Member member, StepReporter reporter) {
    if (groupRisk(member).isPresent()) {
      reporter.begin(
          "Wait until the group, which has a member on " + member.name() + ", is protected");
      if (!session.await(BOOT_TIMEOUT, () -> groupRisk(member).isEmpty())) {
        throw ClientException.failed("The group is not protected. " + groupRisk(member).orElse(""));
      }
    }
    reporter.send();
  }

  private Optional<String> groupRisk(Member member) {
    try {
      JsonNode group = session.api().get("/group").path("group");
      boolean runsMember =
          group.findValuesAsText("address").stream()
              .flatMap(it -> ServerAddress.resolve(it.replaceAll("^\\[|]?:\\d+$", "")).stream())
              .anyMatch(it ->
                  member.ipAddresses().contains(it)
                      || member.report().values("address").contains(it));
      return runsMember && !group.path("tolerant").asBoolean()
          ? Optional.of(group.path("summary").asText())
          : Optional.empty();
    } catch (ApiException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private HostReport run(HostPort address, ShellScript script, String action) {
    return ssh.run(address, script, "patch.sh", action);
  }
}
