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
@Tag("slow")
final class HaproxyRestartIT {
  private static final List<String> SERVERS = List.of("billing-1", "billing-2", "billing-3");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @FunctionalInterface
  private interface Answer {
    String to(Socket asking) throws IOException;
  }

  @TempDir private Path directory;
  private final SystemTime time = new SystemTime();
  private final List<ServerSocket> listening = new ArrayList<>();
  private final int port = PortAllocator.shared().next();
  private volatile String leads = "billing-2";
  private @Nullable Process haproxy;

  @AfterEach
  void stop() throws IOException {
    for (ServerSocket each : listening) {
      each.close();
    }
    if (haproxy != null) {
      haproxy.destroyForcibly();
    }
  }

  @Test
  void clientsAreStillLedToThePrimary() throws Exception {
    int agentPort = PortAllocator.shared().next();
    ServerSocket program = listen(agentPort, this::role);
    Path configuration = configuration(agentPort);
    start(configuration);
    awaitOnly("billing-2");

    save();
    program.close();
    restart(configuration);
    assertThat(reached()).containsExactly("billing-2");

    leads = "billing-3";
    listen(agentPort, this::role);
    awaitOnly("billing-3");
  }

  private ServerSocket listen(int at, Answer answer) throws IOException {
    ServerSocket socket = new ServerSocket(at, 50, InetAddress.getLoopbackAddress());
    listening.add(socket);
    Thread.ofVirtual()
        .start(() -> {
          while (!socket.isClosed()) {
            try (Socket asking = socket.accept()) {
              asking.getOutputStream().write(answer.to(asking).getBytes(StandardCharsets.US_ASCII));
            } catch (IOException gone) {
              // Whoever asked has left, or the test is over.
            }
          }
        });
    return socket;
  }

  private String role(Socket asking) throws IOException {
    BufferedReader question =
        new BufferedReader(
            new InputStreamReader(asking.getInputStream(), StandardCharsets.US_ASCII));
    String path = "/lb/v1/clusters/billing/nodes/" + leads + "/primary";
    return path.equals(question.readLine()) ? "up\n" : "down\n";
  }

  /** Who answers a good many clients; empty while nobody does. */
  private Set<String> reached() {
    Set<String> names = new TreeSet<>();
    for (int client = 0; client < 9; client++) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        names.add(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
      } catch (IOException notYet) {
        return Set.of();
      }
    }
    return names;
  }

  private void awaitOnly(String server) throws InterruptedException {
    Eventually.holds("a route to " + server, TIMEOUT, () -> reached().equals(Set.of(server)));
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
    Eventually.holds("a route", TIMEOUT, () -> !reached().isEmpty());
  }

  private ProcessBuilder shell(String command) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", command).redirectErrorStream(true);
    shell.environment().merge("PATH", directory + ":/usr/sbin", (path, ours) -> ours + ":" + path);
    return shell;
  }

  /** What cron does every minute, with a socat that can only what is needed of it here. */
  private void save() throws Exception {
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
    String line = block("operations/load-balancing.md", "* * * * * root ").strip();
    Process saved = shell(here(line.substring("* * * * * root ".length()))).start();
    String said = new String(saved.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(saved.waitFor()).as(said).isZero();
    assertThat(directory.resolve("servers")).content().contains("billing-2");
  }

  private Path configuration(int agentPort) throws IOException {
    String section =
        block("getting-started/quickstart.md", "listen billing")
            .replace("bind :5432", "bind 127.0.0.1:" + port)
            .replace("10.0.0.9", "127.0.0.1")
            .replace("9480", Integer.toString(agentPort));
    for (int i = 0; i < SERVERS.size(); i++) {
      String name = SERVERS.get(i);
      int server = PortAllocator.shared().next();
      listen(server, client -> name);
      section = section.replace("10.%d.0.4:5432".formatted(i + 1), "127.0.0.1:" + server);
    }
    String usual = "\n  timeout connect 1s\n  timeout client 1m\n  timeout server 1m\n";
    Path configuration = directory.resolve("haproxy.cfg");
    Files.writeString(
        configuration,
        here(block("operations/load-balancing.md", "global\n"))
                .replace("defaults\n", "defaults" + usual)
            + section
            + "\n");
    return configuration;
  }

  private String here(String shown) {
    return shown
        .replace("/run/haproxy", directory + "")
        .replace("/var/lib/haproxy", directory + "");
  }

  private static String block(String page, String begin) throws IOException {
    String text = Files.readString(Path.of("..", "docs", page));
    int at = text.indexOf("\n" + begin) < 0 ? text.indexOf(begin) : text.indexOf("\n" + begin) + 1;
    return text.substring(at, text.indexOf("```", at));
  }
}
