package org.failoverdashboard.launcher.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.Main;
import org.junit.jupiter.api.AfterEach;

/** Runs launcher processes as three hosts on loopback addresses, beside one monitored node. */
abstract class LauncherHosts {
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

  final Path directory = TempDirectories.passable("failover-group");
  final int httpPort = PortAllocator.shared().next();
  final int httpsPort = PortAllocator.shared().next();
  final Map<String, ChildProcess> running = new HashMap<>();
  final Map<String, String> settings = new HashMap<>();
  String standardInput = "";

  /** The start script of each host that runs another release than this build. */
  final Map<String, Path> releases = new HashMap<>();

  final PostgresServer node =
      new PostgresServer(
          PostgresSettings.of(
              "one", directory.resolve("node"), PortAllocator.shared().next(), "secret"),
          new SystemTime());

  @AfterEach
  void stop() {
    running.values().forEach(ChildProcess::killTree);
    node.close();
    TempDirectories.delete(directory);
  }

  static String identity(String host) {
    return " --name %1$s --region %1$s --address %2$s".formatted(host, HOSTS.get(host));
  }

  InstallationSecrets secrets(String host) {
    return InstallationSecrets.in(directory.resolve(host));
  }

  DashboardClient api(String host) {
    return DashboardClient.of(
        URI.create("http://" + HOSTS.get(host) + ":" + httpPort), secrets(host).adminPassword());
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
          try {
            return client.get(path).toString().contains(expected);
          } catch (LabException _) {
            return false;
          }
        });
  }

  void start(String host, String arguments) throws IOException {
    running.put(host, launch(host, arguments, host + ".log"));
  }

  void stop(String host) {
    running.get(host).signal(Signal.TERM);
    assertThat(running.get(host).awaitExit(Eventually.TIMEOUT)).isTrue();
  }

  String run(String host, int exitCode, String arguments) throws IOException {
    ChildProcess command = launch(host, arguments, "commands.log");
    assertThat(command.awaitExit(Duration.ofMinutes(8))).isTrue();
    assertThat(command.exitCode()).as(command.logTail()).isEqualTo(exitCode);
    return command.logTail();
  }

  private ChildProcess launch(String host, String arguments, String log) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", "exec \"$@\" <<<\"$0\"", standardInput));
    command.addAll(
        releases.containsKey(host)
            ? List.of(releases.get(host).toString())
            : List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Dfailover.repository=../..",
                "-cp",
                "target/classes:target/lib/*",
                Main.class.getName()));
    command.addAll(List.of(arguments.split(" ")));
    Map<String, String> environment = new HashMap<>(settings);
    environment.putAll(
        Map.of(
            "FAILOVER_DATA",
            directory.resolve(host).toString(),
            "FAILOVER_HTTP_HOST",
            HOSTS.get(host),
            "FAILOVER_HTTPS_HOST",
            HOSTS.get(host),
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
        new ProcessUser.CurrentOsUser(),
        command,
        environment,
        Path.of("."),
        directory.resolve(log));
  }

  /** Returns the join token. */
  String createGroup() throws IOException {
    return tokenIn(run("a", 0, "group create --no-start" + identity("a")));
  }

  static String tokenIn(String output) {
    return Pattern.compile("fd1\\S+").matcher(output).results().findFirst().orElseThrow().group();
  }
}
