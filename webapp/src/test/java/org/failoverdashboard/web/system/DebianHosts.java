package org.failoverdashboard.web.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;

/** Four database hosts and one application host in separate namespaces; see debian-hosts.sh. */
final class DebianHosts implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Path directory;
  private final Path repository;
  private final Process namespaces;
  private final Time time = new SystemTime();

  /** How a command ended. */
  record Said(int status, String text) {}

  private DebianHosts(Path directory, Path repository, Process namespaces) {
    this.directory = directory;
    this.repository = repository;
    this.namespaces = namespaces;
  }

  static boolean arePossible() throws IOException {
    return run(List.of("unshare", "--mount", "--net", "--pid", "--fork", "true"), "").status() == 0;
  }

  static DebianHosts start(Path directory, Path repository) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path hosts = Files.createDirectory(directory.resolve("hosts"));
    Path said = directory.resolve("hosts.log");
    String script = Path.of("src/test/resources/debian-hosts.sh").toAbsolutePath().toString();
    List<String> command =
        List.of(
            "unshare",
            "--mount",
            "--net",
            "--pid",
            "--fork",
            "--kill-child",
            "--mount-proc",
            "bash",
            script,
            hosts.toString());
    Process namespaces =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile()).start();
    Files.writeString(
        Files.createDirectory(directory.resolve("bin")).resolve("ssh"),
        """
        #!/usr/bin/env bash
        # Supplies the operator's configuration, and keeps a copy of the dashboard's key.
        [ "$4" != -i ] || cp -n "$5" %1$s/dashboard-key 2>/dev/null
        exec /usr/bin/ssh -F %1$s/ssh_config "$@"
        """
            .formatted(hosts));
    Files.setPosixFilePermissions(
        directory.resolve("bin/ssh"), PosixFilePermissions.fromString("rwxr-xr-x"));
    return new DebianHosts(hosts, repository, namespaces);
  }

  void awaitReady() throws IOException {
    Path said = directory.resolveSibling("hosts.log");
    await(
        "the hosts",
        () -> {
          String text = Files.readString(said);
          assertThat(namespaces.isAlive()).as(text).isTrue();
          return text.endsWith("ready\n");
        });
  }

  /** Runs {@code ./failover start} with that setting, and returns when it is ready. */
  void start(String command, String setting) throws IOException {
    Path said = directory.resolveSibling("start.log");
    ProcessBuilder program = new ProcessBuilder(launched(command));
    int equals = setting.indexOf('=');
    program
        .environment()
        .put(setting.substring(0, equals), setting.substring(equals + 1).replace("'", ""));
    surroundings(program.environment());
    Process started = program.redirectErrorStream(true).redirectOutput(said.toFile()).start();
    await(
        "the program",
        () -> {
          String text = Files.readString(said);
          assertThat(started.isAlive()).as(text).isTrue();
          return text.contains("is ready:") && text.contains("Ctrl-C stops");
        });
  }

  /** Runs another command of the program. */
  Said failover(String command, String databasePassword) throws IOException {
    ProcessBuilder program = new ProcessBuilder(launched(command));
    program.environment().put("PGPASSWORD", databasePassword);
    surroundings(program.environment());
    return run(program, "");
  }

  /** Runs it until it says so. */
  void awaitSaid(String command, String databasePassword, String words) throws IOException {
    await(words, () -> failover(command, databasePassword).text().contains(words));
  }

  private void surroundings(Map<String, String> environment) {
    environment.put("HOME", directory.resolveSibling("home").toString());
    environment.merge(
        "PATH", directory.resolveSibling("bin").toString(), (path, own) -> own + ":" + path);
  }

  /** {@code ./failover} as it runs Java: itself it would build first, in the middle of a build. */
  private List<String> launched(String command) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.split(" +")));
    assertThat(words.removeFirst()).isEqualTo("./failover");
    Path target = repository.resolve("modules/launcher/target");
    List<String> all = new ArrayList<>(inside());
    all.addAll(
        List.of(
            ProcessHandle.current().info().command().orElseThrow(),
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Dfailover.repository=" + repository,
            "-cp",
            target.resolve("classes") + ":" + target.resolve("lib") + "/*",
            "org.failoverdashboard.launcher.Main"));
    all.addAll(words);
    return all;
  }

  private List<String> inside() {
    String first =
        namespaces.children().map(child -> Long.toString(child.pid())).findFirst().orElseThrow();
    return List.of("nsenter", "--target", first, "--mount", "--net", "--pid", "--");
  }

  /** Runs a shell command on the application host, in the directory of the SSH keys. */
  Said onApplicationHost(String command) throws IOException {
    return run(
        Stream.concat(
                inside().stream(), Stream.of("bash", "-ec", "cd " + directory + "; " + command))
            .toList(),
        "");
  }

  /** What is pasted into psql there, as the superuser. */
  String psql(int host, String pasted) throws IOException {
    return successful(on(host, "runuser", "-u", "postgres", "--", "psql", "-XAt"), pasted + "\n");
  }

  /** What is typed at a shell there, as postgres. */
  void shell(int host, String command) throws IOException {
    successful(on(host, "runuser", "-u", "postgres", "--", "bash", "-ec", command), "");
  }

  String asRoot(int host, String command) throws IOException {
    return successful(on(host, "bash", "-ec", command), "");
  }

  private List<String> on(int host, String... command) {
    // Without a terminal \password reads what is pasted.
    String enter =
        "exec setsid --wait nsenter --target \"$(cat %s/%d.pid)\" --all -- \"$@\""
            .formatted(directory, host);
    return Stream.of(inside().stream(), Stream.of("bash", "-c", enter, "on"), Stream.of(command))
        .flatMap(words -> words)
        .toList();
  }

  /** Which of them takes writes. */
  int awaitPrimary(int... candidates) throws IOException {
    int[] found = new int[1];
    await(
        "a new primary",
        () -> {
          for (int host : candidates) {
            if (psql(host, "SELECT pg_is_in_recovery();").equals("f\n")) {
              found[0] = host;
              return true;
            }
          }
          return false;
        });
    return found[0];
  }

  /** Waits until it answers so; until then it may be down. */
  void awaitRow(int host, String query, String row) throws IOException {
    List<String> asked = on(host, "runuser", "-u", "postgres", "--", "psql", "-XAt", "-c", query);
    await(row + " by " + query, () -> run(asked, "").text().equals(row + "\n"));
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private void await(String what, Condition condition) throws IOException {
    long limit = time.nanoTime() + LIMIT.toNanos();
    while (!condition.holds()) {
      assertThat(time.nanoTime()).as("waited in vain for " + what).isLessThan(limit);
      try {
        time.sleep(POLL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted while waiting for " + what, e);
      }
    }
  }

  private static String successful(List<String> command, String input) throws IOException {
    Said said = run(command, input);
    assertThat(said.status()).as("%s%n%s", command, said.text()).isZero();
    assertThat(said.text()).as("%s", command).doesNotContain("ERROR:", "FATAL:");
    return said.text();
  }

  private static Said run(List<String> command, String input) throws IOException {
    return run(new ProcessBuilder(command).directory(new File("/")), input);
  }

  private static Said run(ProcessBuilder command, String input) throws IOException {
    Process process = command.redirectErrorStream(true).start();
    try (var typed = process.getOutputStream()) {
      typed.write(input.getBytes(UTF_8));
    }
    String text = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Said(process.onExit().join().exitValue(), text);
  }

  /** By the signal that nobody can put off: it takes everything in the namespaces along. */
  @Override
  public void close() {
    namespaces.destroyForcibly();
    try {
      namespaces.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
