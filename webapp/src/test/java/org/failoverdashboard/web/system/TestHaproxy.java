package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.Programs;

/**
 * Runs a real HAProxy as the current user. Each public port is mapped to a free one on the loopback
 * address.
 */
public final class TestHaproxy implements AutoCloseable {
  /** The directory of the scripts that {@code failover haproxy --install} installs. */
  static final Path HELPERS =
      Programs.REPOSITORY.resolve(
          "modules/client/src/main/resources/org/failoverdashboard/client/setup");

  private static final Pattern BIND_PATTERN = Pattern.compile("bind :(\\d+)");

  private final Path directory;
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final List<Process> processes = new ArrayList<>();

  public TestHaproxy(Path directory) {
    this.directory = directory;
  }

  int port(int configured) {
    return ports.computeIfAbsent(configured, _ -> PortAllocator.shared().next());
  }

  /** Starts or reloads HAProxy, and returns when only the new process accepts connections. */
  public void load(String configuration) throws IOException {
    replaceProcess(configuration, " -st ");
    awaitEndOfOldProcesses();
  }

  /** Reloads as systemd does. The old process keeps its sessions. */
  void reloadGracefully(String configuration) throws IOException {
    replaceProcess(configuration, " -sf ");
  }

  void awaitEndOfOldProcesses() {
    Eventually.holds(
        "the old processes have ended",
        () -> processes.stream().limit(processes.size() - 1).noneMatch(Process::isAlive));
  }

  /** Writes the Lua script, and returns the configuration with its socket in the same directory. */
  static String withLocalScript(String configuration, Path directory) throws IOException {
    Files.writeString(
        directory.resolve("failover.lua"),
        Files.readString(HELPERS.resolve("failover.lua"))
            .replace("/var/lib/haproxy", directory.toString()));
    return configuration.replace("/var/lib/haproxy", directory.toString());
  }

  private void replaceProcess(String configuration, String stopOption) throws IOException {
    String local =
        BIND_PATTERN
            .matcher(withLocalScript(configuration, directory))
            .replaceAll(match -> "bind 127.0.0.1:" + port(Integer.parseInt(match.group(1))))
            .replaceAll("  (user|group) haproxy\n", "")
            .replace(" user haproxy mode", " mode")
            .replaceAll("\\b9479\\b", String.valueOf(port(9479)));
    Path socket = directory.resolve("started.sock");
    Files.deleteIfExists(socket);
    Path file =
        Files.writeString(
            directory.resolve("haproxy.cfg"),
            local + "\nfrontend test.started\n  timeout client 1s\n  bind " + socket + "\n");
    Path log = directory.resolve("haproxy.log");
    List<Process> previous = List.copyOf(processes);
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "PATH=$PATH:/usr/sbin exec haproxy -db -n 200 -f "
                    + file
                    + (previous.isEmpty() ? "" : stopOption + previous.getLast().pid()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    processes.add(process);
    Eventually.holds("HAProxy has started", () -> !process.isAlive() || Files.exists(socket));
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
  }

  void restart(String configuration) throws IOException {
    close();
    load(configuration);
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    processes.clear();
  }
}
