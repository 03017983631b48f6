package org.failoverdashboard.failover.internal.servers;

import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction.Request;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction.Result;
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

  private static final Duration LOOK = Duration.ofMillis(50);

  /** Matches a value that is safe for a shell, because ssh passes arguments to one. */
  private static final Pattern PLAIN = Pattern.compile("\\w[\\w./:@%+=,-]*");

  /** Time for a terminated command to clean up. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** Matches a template that ends with the arguments of rejoin.sh. */
  private static final Pattern CALLS_SCRIPT =
      Pattern.compile("\\{primary_host} \\{primary_port}( \\{application_name})?$");

  /** Too many arguments for a rejoin.sh that cannot save. It then only prints its usage. */
  private static final List<String> REQUIRE_SAVE = List.of("--require", "save-diverged");

  private static final List<String> REQUIRE_BACKUP = List.of("--require", "base-backup");
  private static final String USAGE = "NODE PRIMARY_HOST PRIMARY_PORT";

  /** Stores the lost-transactions report that a rejoin printed. */
  @FunctionalInterface
  public interface ReportStore {
    void save(Request request, String lines) throws SQLException;
  }

  private final List<String> template;
  private final ReportStore reports;
  private final Duration limit;
  private final Time time;

  /**
   * @param limit the timeout of the command
   */
  public RejoinCommand(String template, Duration limit, ReportStore reports, Time time) {
    this.reports = reports;
    this.template = Arrays.stream(template.strip().split("\\s+")).toList();
    this.limit = limit;
    this.time = time;
  }

  /** Runs it each time in a thread of its own. */
  public RejoinAction in(ThreadFactory threads) {
    return (request, ended) -> {
      Thread thread = threads.newThread(() -> ended.accept(runOrStop(request)));
      thread.setName("rejoin-" + request.node().name());
      thread.start();
    };
  }

  private Result runOrStop(Request request) {
    try {
      return run(request);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return new Result(false, "stopped because this instance is shutting down");
    }
  }

  /** Whether the template passes the standby's application name. */
  public static boolean usesApplicationName(String template) {
    return template.contains(STANDBY_NAME);
  }

  List<String> arguments(Request request, boolean rebuild) {
    Node node = request.node();
    Node primary = request.primary();
    String applicationName = request.applicationName();
    boolean plain = PLAIN.matcher(applicationName).matches();
    Map<String, String> values =
        Map.of(
            STANDBY_NAME,
            plain ? applicationName : node.name(),
            "{mode}",
            rebuild ? "rebuild" : "rejoin",
            "{cluster}",
            request.cluster().name(),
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
    return Stream.concat(
            template.stream().map(word -> filled(word, values)),
            requirement(request, rebuild).stream())
        .toList();
  }

  /** Other commands keep their arguments, because additional ones could break them. */
  private List<String> requirement(Request request, boolean rebuild) {
    if (!CALLS_SCRIPT.matcher(String.join(" ", template)).find()) {
      return List.of();
    }
    if (rebuild) {
      return REQUIRE_BACKUP;
    }
    return request.mustSave() ? REQUIRE_SAVE : List.of();
  }

  private static String filled(String word, Map<String, String> values) {
    String filled = word;
    for (Map.Entry<String, String> value : values.entrySet()) {
      filled = filled.replace(value.getKey(), value.getValue());
    }
    return filled;
  }

  public Duration limit() {
    return limit;
  }

  /**
   * Replaces the node's data with a base backup.
   *
   * @param proceed polled during the command; false stops it
   */
  public Result rebuild(Request request, BooleanSupplier proceed) throws InterruptedException {
    return run(request, true, proceed);
  }

  Result run(Request request) throws InterruptedException {
    return run(request, false, () -> true);
  }

  private Result run(Request request, boolean rebuild, BooleanSupplier proceed)
      throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(arguments(request, rebuild)).redirectErrorStream(true).start();
      process.getOutputStream().close();
      return await(process, request, rebuild, proceed);
    } catch (IOException notStarted) {
      return new Result(false, "cannot start the command: " + notStarted.getMessage());
    }
  }

  private Result await(Process process, Request request, boolean rebuild, BooleanSupplier proceed)
      throws IOException, InterruptedException {
    RejoinOutput printed = new RejoinOutput(lines -> reports.save(request, lines));
    long begun = time.nanoTime();
    try {
      while (!process.waitFor(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
        readAvailable(process.getInputStream(), printed);
        if (!proceed.getAsBoolean()) {
          stop(process);
          return new Result(false, "it was canceled");
        }
        if (time.nanoTime() - begun >= limit.toNanos()) {
          stop(process);
          return new Result(false, "timed out after " + limit);
        }
      }
    } catch (InterruptedException stopped) {
      process.destroy();
      throw stopped;
    }
    readAvailable(process.getInputStream(), printed);
    String output = printed.finish();
    boolean succeeded = process.exitValue() == 0;
    return new Result(
        succeeded,
        output,
        !succeeded && !requirement(request, rebuild).isEmpty() && output.contains(USAGE));
  }

  private static void readAvailable(InputStream output, RejoinOutput printed) throws IOException {
    printed.append(output.readNBytes(output.available()));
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
