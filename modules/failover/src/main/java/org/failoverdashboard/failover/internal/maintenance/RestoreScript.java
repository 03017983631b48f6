package org.failoverdashboard.failover.internal.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.failoverdashboard.failover.internal.commands.CommandRunner.Result;
import org.failoverdashboard.regions.api.inventory.Node;

/** Runs the host script's actions for a point-in-time restore of one node. */
record RestoreScript(JobContext context, Node node) {
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);
  private static final String MESSAGE_PREFIX = "rejoin: ";

  /** Returns the last message of the script, or why it did not run. */
  static String message(Result result) {
    String line = result.output().lines().reduce((_, last) -> last).orElse("");
    if (line.contains("usage:") || line.contains("only the actions")) {
      return "The host script is too old. Run failover setup.";
    }
    return result.exitCode() != null && line.startsWith(MESSAGE_PREFIX)
        ? line.substring(MESSAGE_PREFIX.length()).replaceFirst("\\.?$", ".")
        : "The host script " + result.summary().replaceFirst("\\.?$", ".");
  }

  Result preview(Node primary, Instant target) throws InterruptedException {
    return run(restoreArguments(primary, target, "--dry-run"), CHECK_TIMEOUT, () -> true, _ -> {});
  }

  /**
   * @param onProgress receives each new message of the script
   */
  Result restore(
      Node primary, Instant target, BooleanSupplier shouldContinue, Consumer<String> onProgress)
      throws InterruptedException {
    return run(
        restoreArguments(primary, target), context.rejoin().limit(), shouldContinue, onProgress);
  }

  /** Succeeds if the node has reached the target, and could become the primary. */
  Result check() throws InterruptedException {
    return run(List.of("restored", "check"), CHECK_TIMEOUT, () -> true, _ -> {});
  }

  /** Ends the recovery. The server stays read-only, and archives nothing. */
  Result promote(int primaryTimeline, BooleanSupplier shouldContinue) throws InterruptedException {
    return run(
        List.of("restored", "promote", Integer.toString(primaryTimeline)),
        context.rejoin().limit(),
        shouldContinue,
        _ -> {});
  }

  /** Lets the promoted server write and archive. */
  Result activate() throws InterruptedException {
    return run(List.of("restored", "activate"), CHECK_TIMEOUT, () -> true, _ -> {});
  }

  private List<String> restoreArguments(Node primary, Instant target, String... options) {
    return Stream.concat(
            Stream.of(
                "rejoin",
                node.name(),
                primary.replicationAddress().host(),
                Integer.toString(primary.replicationAddress().port()),
                "--require",
                "restore-to=" + target),
            Stream.of(options))
        .toList();
  }

  private Result run(
      List<String> action,
      Duration timeout,
      BooleanSupplier shouldContinue,
      Consumer<String> onProgress)
      throws InterruptedException {
    return context
        .hostScript()
        .run(
            node,
            action,
            timeout,
            shouldContinue,
            chunk ->
                new String(chunk, UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(MESSAGE_PREFIX))
                    .forEach(line -> onProgress.accept(line.substring(MESSAGE_PREFIX.length()))));
  }
}
