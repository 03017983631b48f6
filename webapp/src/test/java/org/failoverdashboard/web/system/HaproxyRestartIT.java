package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.Eventually;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real HAProxy, set up by what the manual shows, is restarted while the program is away. Servers
 * and the program are played: three that say their name, and one that knows who leads.
 */
@Tag("routing")
final class HaproxyRestartIT {
  private static final List<String> SERVERS = List.of("billing-1", "billing-2", "billing-3");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @FunctionalInterface
  private interface Answer {
    String respond(Socket connection) throws IOException;
  }

  @TempDir private Path directory;
  private final SystemTime time = new SystemTime();
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final int port = PortAllocator.shared().next();
  private volatile String primaryName = "billing-2";
  private @Nullable Process haproxy;

  @AfterEach
  void stop() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    if (haproxy != null) {
      haproxy.destroyForcibly();
    }
  }

  @Test
  void routesToPrimaryAfterHaproxyRestart() throws Exception {
    int agentPort = PortAllocator.shared().next();
    ServerSocket agent = listen(agentPort, this::agentReply);
    Path configuration = configuration(agentPort);
    start(configuration);
    awaitRouteTo("billing-2");

    saveServerState();
    agent.close();
    restart(configuration);
    assertThat(reachedServers()).containsExactly("billing-2");

    primaryName = "billing-3";
    listen(agentPort, this::agentReply);
    awaitRouteTo("billing-3");
  }

  private ServerSocket listen(int listenPort, Answer answer) throws IOException {
    ServerSocket socket = new ServerSocket(listenPort, 50, InetAddress.getLoopbackAddress());
    listeners.add(socket);
    Thread.ofVirtual()
        .start(() -> {
          while (!socket.isClosed()) {
            try (Socket connection = socket.accept()) {
              connection
                  .getOutputStream()
                  .write(answer.respond(connection).getBytes(StandardCharsets.US_ASCII));
            } catch (IOException disconnected) {
              // Whoever asked has left, or the test is over.
            }
          }
        });
    return socket;
  }

  private String agentReply(Socket connection) throws IOException {
    BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII));
    String path = "/lb/v1/clusters/billing/nodes/" + primaryName + "/primary";
    return path.equals(reader.readLine()) ? "up\n" : "down\n";
  }

  /** Who answers a good many clients; empty while nobody does. */
  private Set<String> reachedServers() {
    Set<String> names = new TreeSet<>();
    for (int client = 0; client < 9; client++) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        names.add(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
      } catch (IOException notReady) {
        return Set.of();
      }
    }
    return names;
  }

  private void awaitRouteTo(String server) throws InterruptedException {
    Eventually.holds(
        "a route to " + server, TIMEOUT, () -> reachedServers().equals(Set.of(server)));
  }

  private void start(Path configuration) throws IOException {
    haproxy =
        shell("exec haproxy -db -f " + configuration)
            .redirectOutput(directory.resolve("haproxy.log").toFile())
            .start();
  }

  private void restart(Path configuration) throws Exception {
    Process before = haproxy;
    if (before != null) {
      before.destroy();
      before.waitFor();
    }
    start(configuration);
    Eventually.holds("a route", TIMEOUT, () -> !reachedServers().isEmpty());
  }

  private ProcessBuilder shell(String command) {
    ProcessBuilder builder = new ProcessBuilder("sh", "-ec", command).redirectErrorStream(true);
    builder
        .environment()
        .merge("PATH", directory + ":/usr/sbin", (path, extraPath) -> extraPath + ":" + path);
    return builder;
  }

  /** What cron does every minute, with a socat that can only what is needed of it here. */
  private void saveServerState() throws Exception {
    Path socat = directory.resolve("socat");
    Files.writeString(
        socat,
        """
        #!/usr/bin/perl
        use IO::Socket::UNIX;
        my $to = IO::Socket::UNIX->new(Peer => $ARGV[1]) or die "$ARGV[1]: $!";
        print $to $_ while <STDIN>;
        shutdown($to, 1);
        print while <$to>;
        """);
    assertThat(socat.toFile().setExecutable(true)).isTrue();
    String line = codeBlock("operations/load-balancing.md", "* * * * * root ").strip();
    Process saveProcess = shell(withLocalPaths(line.substring("* * * * * root ".length()))).start();
    String output = new String(saveProcess.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(saveProcess.waitFor()).as(output).isZero();
    assertThat(directory.resolve("servers")).content().contains("billing-2");
  }

  private Path configuration(int agentPort) throws IOException {
    String section =
        codeBlock("getting-started/quickstart.md", "listen billing")
            .replace("bind :5432", "bind 127.0.0.1:" + port)
            .replace("10.0.0.9", "127.0.0.1")
            .replace("9480", Integer.toString(agentPort));
    for (int i = 0; i < SERVERS.size(); i++) {
      String name = SERVERS.get(i);
      int server = PortAllocator.shared().next();
      listen(server, client -> name);
      section = section.replace("10.%d.0.4:5432".formatted(i + 1), "127.0.0.1:" + server);
    }
    String defaults = "\n  timeout connect 1s\n  timeout client 1m\n  timeout server 1m\n";
    Path configuration = directory.resolve("haproxy.cfg");
    Files.writeString(
        configuration,
        withLocalPaths(codeBlock("operations/load-balancing.md", "global\n"))
                .replace("defaults\n", "defaults" + defaults)
            + section
            + "\n");
    return configuration;
  }

  private String withLocalPaths(String text) {
    return text.replace("/run/haproxy", directory + "").replace("/var/lib/haproxy", directory + "");
  }

  private static String codeBlock(String page, String prefix) throws IOException {
    String text = Files.readString(Path.of("..", "docs", page));
    int start =
        text.indexOf("\n" + prefix) < 0 ? text.indexOf(prefix) : text.indexOf("\n" + prefix) + 1;
    return text.substring(start, text.indexOf("```", start));
  }
}
