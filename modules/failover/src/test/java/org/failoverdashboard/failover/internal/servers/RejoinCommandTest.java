package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction.Result;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.failover.internal.hosts.FakeHostScript;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class RejoinCommandTest {
  @TempDir private Path directory;

  private final Node oldPrimary = node("old", 1);
  private final Node primary = node("new", 2);
  private final Cluster cluster =
      Clusters.orders(new UUID(0, 9), List.of(oldPrimary, primary)).withTerm(1, primary.id());

  @Test
  void substitutesPlaceholdersWithoutSplittingArguments() {
    RejoinCommand command = command("  ssh {node_host}  rejoin {primary_host}:{primary_port} ");

    assertThat(command.arguments(request("pg_old", true), RejoinCommand.Requirement.SAVE_DIVERGED))
        .containsExactly("ssh", "old.example", "rejoin", "new.example:5402");
  }

  @Test
  void omitsNameWithShellMetacharacters() {
    RejoinCommand command = command("rejoin {application_name}");

    assertThat(command.arguments(request("15/main", true), RejoinCommand.Requirement.SAVE_DIVERGED))
        .containsExactly("rejoin", "15/main");
    for (String name : new String[] {"db us", "$(id)", "a;b", "-x", "*", ""}) {
      assertThat(command.arguments(request(name, true), RejoinCommand.Requirement.SAVE_DIVERGED))
          .containsExactly("rejoin", "old");
    }
  }

  @Test
  void everyActionSeesARunningStop() {
    RejoinCommand command = command("true");

    command.in(_ -> new Thread(() -> {})).stopForSwitchover(request("pg_old", false), _ -> {});

    assertThat(command.in(Thread::new).isStopping(oldPrimary.id())).isTrue();
  }

  @Test
  void trustsOnlyADeclaredScriptToSaveDivergedWal() {
    String template = "rejoin {node} {primary_host} {primary_port}";

    assertThat(command(template).in(Thread::new).savesDivergedWal(oldPrimary)).isFalse();
    assertThat(command(template + " {script_options}").in(Thread::new).savesDivergedWal(oldPrimary))
        .isTrue();
  }

  @Test
  void doesNotRunAUsersCommandWhileThePrimaryServes() {
    RejoinAction action = command("rejoin {node} {primary_host} {primary_port}").in(Thread::new);

    assertThat(action.prepareStop(request("pg_old", false), _ -> {})).isEmpty();
  }

  @Test
  @Timeout(20)
  void sendsTheStopRequestToAPreparedScript() throws Exception {
    Path script = directory.resolve("rejoin");
    Files.writeString(
        script, "echo 'rejoin: ready to stop'; read -r request; echo \"$* $request\"");
    CompletableFuture<Result> result = new CompletableFuture<>();

    RejoinAction.PreparedStop stop =
        command("bash " + script + " {node} {script_options}")
            .in(Thread::new)
            .prepareStop(request("pg_old", false), result::complete)
            .orElseThrow();
    Eventually.holds("the script is ready", Duration.ofSeconds(10), stop::isReady);
    assertThat(result).isNotDone();
    stop.stop();

    assertThat(result.get().output()).endsWith("old --require prepared-stop stop");
  }

  @Test
  void passesOutputToListener() throws InterruptedException {
    Map<ClusterId, String> outputs = new HashMap<>();
    RejoinCommand command = command("echo {node}");
    command.onOutput(outputs::put);
    command.run(request("pg_old", true));
    assertThat(outputs).isEqualTo(Map.of(cluster.id(), "old"));
  }

  @Test
  void runsCommandWithoutShellExpansion() throws InterruptedException {
    Result result = command("echo {cluster};id $HOME").run(request("pg_old", true));

    assertThat(result.succeeded()).isTrue();
    assertThat(result.output()).isEqualTo("orders;id $HOME");
  }

  @Test
  void returnsOutputOfFailedCommand() throws InterruptedException {
    Result result = command("ls /no/such/place").run(request("pg_old", true));

    assertThat(result.succeeded()).isFalse();
    assertThat(result.output()).contains("/no/such/place");
  }

  @Test
  void reportsMissingCommand() throws InterruptedException {
    Result result = command("no-such-command {node}").run(request("pg_old", true));

    assertThat(result.succeeded()).isFalse();
    assertThat(result.output()).contains("no-such-command");
  }

  /** As {@code pg_ctl start} without {@code -l} leaves the server. */
  @Test
  @Timeout(20)
  void doesNotWaitForBackgroundChildren() throws Exception {
    Path script = directory.resolve("rejoin");
    Files.writeString(script, "sleep 60 & echo started $!");

    Result result = command("bash " + script).run(request("pg_old", true));

    assertThat(result.succeeded()).isTrue();
    assertThat(result.output()).startsWith("started ");
    String left = result.output().substring("started ".length());
    ProcessHandle.of(Long.parseLong(left)).ifPresent(ProcessHandle::destroy);
  }

  @Test
  @Timeout(20)
  void drainsLongOutputAndKeepsOnlyItsEnd() throws InterruptedException {
    Result result = command("seq 200000").run(request("pg_old", true));

    assertThat(result.succeeded()).isTrue();
    assertThat(result.output()).endsWith("199999\n200000").hasSizeLessThanOrEqualTo(2_000);
  }

  @Test
  @Timeout(20)
  void stopsCommandOnTimeout() throws InterruptedException {
    RejoinCommand command =
        new RejoinCommand(
            "sleep 60",
            new FakeHostScript(),
            Duration.ofMillis(200),
            (_, _) -> {},
            new SystemTime());

    Result result = command.run(request("pg_old", true));

    assertThat(result.succeeded()).isFalse();
    assertThat(result.output()).contains("timed out");
  }

  @Test
  @Timeout(20)
  void stopsChildProcessesOnTimeout() throws Exception {
    Path script = directory.resolve("rejoin");
    Path pidFile = directory.resolve("started");
    Files.writeString(script, "sleep 60 & echo $! > " + pidFile + "; wait");

    new RejoinCommand(
            "bash " + script,
            new FakeHostScript(),
            Duration.ofSeconds(1),
            (_, _) -> {},
            new SystemTime())
        .run(request("pg_old", true));

    long childPid = Long.parseLong(Files.readString(pidFile).strip());
    assertThat(ProcessHandle.of(childPid).filter(ProcessHandle::isAlive)).isEmpty();
  }

  @Test
  void outdatedRejoinScriptRunsOnlyAfterLosslessFailover() throws Exception {
    Path script = directory.resolve("rejoin");
    Files.writeString(
        script, "[ $# = 3 ] || [ $# = 4 ] || { echo $0 NODE PRIMARY_HOST PRIMARY_PORT; exit 1; }");
    for (String name : List.of("", " {application_name}")) {
      RejoinCommand command =
          command("bash " + script + " {node} {primary_host} {primary_port}" + name);

      assertThat(command.run(request("old", true)).outdated()).isTrue();
      assertThat(command.run(request("old", false)).succeeded()).isTrue();
    }
  }

  @Test
  @Timeout(20)
  void rebuildRequestsABaseBackupAndCanBeCanceled() throws InterruptedException {
    RejoinAction.Request request = request("old", true);

    assertThat(
            command("echo {mode} {primary_host} {primary_port}")
                .rebuild(request, false, () -> true)
                .output())
        .isEqualTo("rebuild new.example 5402 --require base-backup");
    assertThat(command("sleep 60").rebuild(request, false, () -> false))
        .isEqualTo(new Result(false, "it was canceled"));
  }

  private RejoinAction.Request request(String applicationName, boolean mustSave) {
    return new RejoinAction.Request(cluster, oldPrimary, primary, applicationName, null, mustSave);
  }

  private static RejoinCommand command(String template) {
    return new RejoinCommand(
        template, new FakeHostScript(), Duration.ofSeconds(10), (_, _) -> {}, new SystemTime());
  }

  private static Node node(String name, int number) {
    HostPort address = new HostPort(name + ".example", 5400 + number);
    return NodeFixtures.node(new UUID(0, number), name, "here", address);
  }

  @Test
  void passesNoSecretsToTheCommand() throws InterruptedException {
    // The module's pom.xml sets both variables.
    assertThat(System.getenv()).containsKey("FAILOVER_TEST_SECRET");

    Result result =
        command("printenv FAILOVER_TEST_SECRET FAILOVER_REJOIN_CONF").run(request("pg_old", true));

    assertThat(result.output()).isEqualTo("/etc/test.conf");
  }

  @Test
  void stopsChildProcessesWhenInterrupted() throws Exception {
    Path pid = directory.resolve("pid");
    Path script =
        Files.writeString(directory.resolve("rejoin"), "sleep 600 & echo $! >" + pid + "; wait");
    BooleanSupplier interruptOnceStarted =
        () -> {
          if (pid.toFile().length() > 0) {
            Thread.currentThread().interrupt();
          }
          return true;
        };

    assertThatThrownBy(() ->
            command("bash " + script).rebuild(request("pg_old", true), false, interruptOnceStarted))
        .isInstanceOf(InterruptedException.class);

    long childPid = Long.parseLong(Files.readString(pid).strip());
    assertThat(ProcessHandle.of(childPid).flatMap(it -> it.info().command())).isEmpty();
  }
}
