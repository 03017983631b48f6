package org.failoverdashboard.failover.internal.servers;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction.Result;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Runs the configured command that rejoins a former primary as a standby. The template is split at
 * whitespace and run without a shell; docs/operations/rejoin.md lists its placeholders.
 *
 * <p>Invariant: the command ends when its process exits, even if a child such as the server keeps
 * its output open.
 */
public final class RejoinCommand {
  private static final String STANDBY_NAME = "{application_name}";
  private static final int OUTPUT_LIMIT = 2_000;
  private static final Duration LOOK = Duration.ofMillis(50);

  /** Matches a value that is safe for a shell, because ssh passes arguments to one. */
  private static final Pattern PLAIN = Pattern.compile("\\w[\\w./:@%+=,-]*");

  /** Time for a terminated command to clean up. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final List<String> template;
  private final Duration limit;
  private final Time time;

  /**
   * @param limit the timeout of the command
   */
  public RejoinCommand(String template, Duration limit, Time time) {
    this.template = Arrays.stream(template.strip().split("\\s+")).toList();
    this.limit = limit;
    this.time = time;
  }

  /** Runs it each time in a thread of its own. */
  public RejoinAction in(ThreadFactory threads) {
    return (cluster, node, primary, applicationName, ended) -> {
      Thread thread =
          threads.newThread(() -> ended.accept(runOrStop(cluster, node, primary, applicationName)));
      thread.setName("rejoin-" + node.name());
      thread.start();
    };
  }

  private Result runOrStop(Cluster cluster, Node node, Node primary, String applicationName) {
    try {
      return run(cluster, node, primary, applicationName);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return new Result(false, "stopped because this instance is shutting down");
    }
  }

  /** Whether the template passes the standby's application name. */
  public static boolean usesApplicationName(String template) {
    return template.contains(STANDBY_NAME);
  }

  List<String> arguments(Cluster cluster, Node node, Node primary, String applicationName) {
    boolean plain = PLAIN.matcher(applicationName).matches();
    Map<String, String> values =
        Map.of(
            STANDBY_NAME,
            plain ? applicationName : node.name(),
            "{cluster}",
            cluster.name(),
            "{node}",
            node.name(),
            "{node_host}",
            node.address().host(),
            "{node_port}",
            Integer.toString(node.address().port()),
            "{primary}",
            primary.name(),
            "{primary_host}",
            primary.replicationAddress().host(),
            "{primary_port}",
            Integer.toString(primary.replicationAddress().port()));
    return template.stream().map(word -> filled(word, values)).toList();
  }

  private static String filled(String word, Map<String, String> values) {
    String filled = word;
    for (Map.Entry<String, String> value : values.entrySet()) {
      filled = filled.replace(value.getKey(), value.getValue());
    }
    return filled;
  }

  Result run(Cluster cluster, Node node, Node primary, String applicationName)
      throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(arguments(cluster, node, primary, applicationName))
              .redirectErrorStream(true)
              .start();
      process.getOutputStream().close();
      return await(process);
    } catch (IOException notStarted) {
      return new Result(false, "cannot start the command: " + notStarted.getMessage());
    }
  }

  private Result await(Process process) throws IOException, InterruptedException {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    long begun = time.nanoTime();
    try {
      while (!process.waitFor(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
        readWhatIsThere(process.getInputStream(), printed);
        if (time.nanoTime() - begun >= limit.toNanos()) {
          stop(process);
          return new Result(false, "timed out after " + limit);
        }
      }
    } catch (InterruptedException stopped) {
      process.destroy();
      throw stopped;
    }
    readWhatIsThere(process.getInputStream(), printed);
    return new Result(process.exitValue() == 0, printed.toString(StandardCharsets.UTF_8).strip());
  }

  /** Keeps the start of the output and drains the rest, so that the command never blocks. */
  private static void readWhatIsThere(InputStream output, ByteArrayOutputStream printed)
      throws IOException {
    int there = output.available();
    if (there > 0) {
      byte[] read = output.readNBytes(there);
      printed.write(read, 0, Math.min(read.length, OUTPUT_LIMIT - printed.size()));
    }
  }

  /** Also stops child processes, which would interfere with the next attempt. */
  private void stop(Process process) throws InterruptedException {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroy);
    long begun = time.nanoTime();
    while (all.stream().anyMatch(ProcessHandle::isAlive)
        && time.nanoTime() - begun < GRACE.toNanos()) {
      time.sleep(LOOK);
    }
    all.forEach(ProcessHandle::destroyForcibly);
  }
}
