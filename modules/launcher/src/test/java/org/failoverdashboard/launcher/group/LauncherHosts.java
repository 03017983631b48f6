package org.failoverdashboard.launcher.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DashboardClient;
import org.junit.jupiter.api.AfterEach;

/** Runs launcher processes as three hosts on loopback addresses, beside one monitored node. */
public abstract class LauncherHosts {
  static final Map<String, String> HOSTS =
      Map.of("a", "127.0.0.11", "b", "127.0.0.12", "c", "127.0.0.13");
  static final String INVENTORY =
      """
      regions:
      - {code: a, name: A, latitude: 1, longitude: 1}
      clusters:
      - name: orders
        nodes:
        - {name: one, region: a, role: primary, host: 127.0.0.1, port: %d, user: postgres, password: secret}
      """;

  protected final Deployment deployment = Deployment.temporary(Path.of("../.."));
  protected final Path directory = deployment.directory();
  final int httpPort = Deployment.freePort();
  final int httpsPort = Deployment.freePort();
  protected final Map<String, ChildProcess> running = new HashMap<>();
  protected final Map<String, String> settings = new HashMap<>();
  protected String standardInput = "";

  /** The start script of each host that runs another release than this build. */
  final Map<String, Path> releases = new HashMap<>();

  final PostgresServer node =
      deployment.own(
          new PostgresServer(
              PostgresSettings.of(
                  "one", directory.resolve("node"), Deployment.freePort(), "secret"),
              deployment.time()));

  @AfterEach
  protected void stop() {
    running.values().forEach(ChildProcess::killTree);
    deployment.close();
  }

  /** A group has a fixed port, so classes that can run at once need different addresses. */
  protected String address(String host) {
    return HOSTS.get(host);
  }

  /** Returns the command line that replaces {@code failover} for these arguments. */
  protected List<String> program(String host, String arguments) {
    return releases.containsKey(host)
        ? List.of(releases.get(host).toString())
        : Commands.launcher(Path.of("../.."));
  }

  protected String identity(String host) {
    return " --name %1$s --region %1$s --address %2$s".formatted(host, address(host));
  }

  InstallationSecrets secrets(String host) {
    return InstallationSecrets.in(directory.resolve(host));
  }

  protected DashboardClient api(String host) {
    return DashboardClient.of(
        URI.create("http://" + address(host) + ":" + httpPort), secrets(host).adminPassword());
  }

  void awaitResponse(String host, String path, String expected) {
    Eventually.holds(
        "the secrets of " + host, () -> InstallationSecrets.existIn(directory.resolve(host)));
    DashboardClient client = api(host);
    Eventually.holds(
        () -> expected + " from " + path + "\n" + running.get(host).logTail(),
        Eventually.STARTUP_TIMEOUT,
        () -> {
          assertThat(running.get(host).awaitExit(Duration.ofMillis(500)))
              .as(running.get(host).logTail())
              .isFalse();
          return client.find(path).toString().contains(expected);
        });
  }

  protected void start(String host, String arguments) throws IOException {
    running.put(host, launch(host, arguments, directory.resolve(host + ".log")));
  }

  void stop(String host) {
    running.get(host).signal(Signal.TERM);
    assertThat(running.get(host).awaitExit(Eventually.TIMEOUT)).isTrue();
  }

  protected String run(String host, int exitCode, String arguments) throws IOException {
    Path log = Files.createTempFile(directory, "command", ".log");
    ChildProcess command = launch(host, arguments, log);
    assertThat(command.awaitExit(Duration.ofMinutes(8))).isTrue();
    assertThat(command.exitCode()).as(command.logTail()).isEqualTo(exitCode);
    return Files.readString(log);
  }

  private ChildProcess launch(String host, String arguments, Path log) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", "exec \"$@\" <<<\"$0\"", standardInput));
    command.addAll(program(host, arguments));
    Pattern.compile("\"[^\"]*\"|\\S+")
        .matcher(arguments)
        .results()
        .forEach(word -> command.add(word.group().replace("\"", "")));
    Map<String, String> environment = new HashMap<>(settings);
    environment.putAll(
        Map.of(
            "FAILOVER_DATA",
            directory.resolve(host).toString(),
            "FAILOVER_HTTP_HOST",
            address(host),
            "FAILOVER_HTTPS_HOST",
            address(host),
            "FAILOVER_HTTP_PORT",
            "" + httpPort,
            "FAILOVER_HTTPS_PORT",
            "" + httpsPort,
            "FAILOVER_AGENT_PORT",
            "0",
            "FAILOVER_TUNING",
            "small"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    return ChildProcess.start(
        new ProcessUser.CurrentOsUser(), command, environment, Path.of("."), log);
  }

  /** Returns the join token. */
  String createGroup() throws IOException {
    return tokenIn(run("a", 0, "group create --no-start" + identity("a")));
  }

  protected static String tokenIn(String output) {
    return Pattern.compile("fd1\\S+").matcher(output).results().findFirst().orElseThrow().group();
  }
}
