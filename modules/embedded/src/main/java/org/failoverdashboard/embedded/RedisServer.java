package org.failoverdashboard.embedded;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.RedisSettings.Role;
import org.jspecify.annotations.Nullable;

/** One real Redis server as a child process. It is used by one thread at a time. */
public final class RedisServer implements AutoCloseable {
  private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final RedisSettings settings;
  private final Time time;
  private @Nullable ChildProcess process;

  public RedisServer(RedisSettings settings, Time time) {
    this.settings = settings;
    this.time = time;
  }

  /** The address in the form that {@code FAILOVER_REDIS_URL} wants; contains the password. */
  public String url() {
    return "redis://:" + settings.password() + "@127.0.0.1:" + settings.port();
  }

  public int port() {
    return settings.port();
  }

  /**
   * Starts the server and returns when it answers.
   *
   * @throws EmbeddedServerException when the port is taken or it does not come up
   */
  public void start() {
    if (!PortAllocator.isFree(port())) {
      throw EmbeddedServerException.portTaken("Redis", port());
    }
    try {
      ChildProcess child = launch();
      process = child;
      awaitReady(child);
    } catch (IOException e) {
      throw new EmbeddedServerException("Cannot start Redis: " + e.getMessage(), e);
    }
  }

  /** Stops it in order, its data written; does nothing when it does not run. */
  public void stop() {
    ChildProcess child = process;
    if (child == null || !child.isAlive()) {
      return;
    }
    child.signal(Signal.TERM);
    if (!child.awaitExit(SERVER_TIMEOUT)) {
      throw new EmbeddedServerException("Redis did not stop within 30 s.");
    }
  }

  /** Ends it at once. */
  public void kill() {
    ChildProcess child = process;
    if (child != null) {
      child.killTree();
    }
  }

  /** Stops it in order and starts it again. */
  public void restart() {
    stop();
    start();
  }

  public boolean isRunning() {
    return pid().isPresent();
  }

  /** Its process id, while it runs. */
  public Optional<Long> pid() {
    ChildProcess child = process;
    return child != null && child.isAlive() ? Optional.of(child.pid()) : Optional.empty();
  }

  @Override
  public void close() {
    kill();
  }

  private ChildProcess launch() throws IOException {
    ProcessUser user = new ProcessUser.CurrentOsUser();
    Path directory = Files.createDirectories(settings.directory()).toAbsolutePath();
    Path configFile = directory.resolve("redis.conf");
    FileOperations.recreatePrivate(configFile);
    Files.writeString(configFile, renderConfig(directory));
    List<String> command =
        new ArrayList<>(
            List.of(unpackExecutable(BinaryCache.of(user)).toString(), configFile.toString()));
    if (settings.role() == Role.SENTINEL) {
      command.add("--sentinel");
    }
    return ChildProcess.start(user, command, Map.of(), directory, directory.resolve("redis.log"));
  }

  /** In a file: the password has no place among a process's arguments. */
  private String renderConfig(Path directory) {
    List<String> lines = new ArrayList<>();
    lines.add("bind 127.0.0.1");
    lines.add("port " + port());
    lines.add("dir \"" + directory + "\"");
    if (!settings.password().isEmpty()) {
      lines.add("requirepass " + settings.password());
    }
    if (settings.role() == Role.SERVER) {
      lines.add("appendonly " + (settings.keepData() ? "yes" : "no"));
      lines.add("save \"\"");
    }
    lines.addAll(settings.lines());
    return String.join("\n", lines) + "\n";
  }

  private static Path unpackExecutable(BinaryCache cache) {
    String name = "redis-server-7.0.15-" + Platform.os() + "-" + Platform.arch("amd64", "arm64");
    Path homeDirectory =
        cache.unpackIfMissing(
            name,
            (resource, target) -> {
              Path executable = target.resolve("redis-server");
              Files.copy(resource, executable);
              Files.setPosixFilePermissions(
                  executable, PosixFilePermissions.fromString("rwxr-xr-x"));
            });
    return homeDirectory.resolve("redis-server");
  }

  private void awaitReady(ChildProcess child) throws IOException {
    long deadlineNanos = time.nanoTime() + SERVER_TIMEOUT.toNanos();
    while (!answersPing()) {
      if (!child.isAlive() || time.nanoTime() - deadlineNanos > 0) {
        child.killTree();
        throw new IOException("it does not respond:\n" + child.logTail());
      }
      try {
        time.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while Redis was starting", e);
      }
    }
  }

  /** While it loads its data it answers with -LOADING. */
  private boolean answersPing() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()), 1_000);
      socket.setSoTimeout(1_000);
      boolean passwordless = settings.password().isEmpty();
      String commands = (passwordless ? "" : "AUTH " + settings.password() + "\r\n") + "PING\r\n";
      socket.getOutputStream().write(commands.getBytes(StandardCharsets.US_ASCII));
      String expectedReply = (passwordless ? "" : "+OK\r\n") + "+PONG\r\n";
      byte[] reply = socket.getInputStream().readNBytes(expectedReply.length());
      return new String(reply, StandardCharsets.US_ASCII).endsWith("+PONG\r\n");
    } catch (IOException e) {
      return false;
    }
  }
}
