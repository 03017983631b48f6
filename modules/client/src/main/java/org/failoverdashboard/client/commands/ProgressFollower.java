package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Polls an operation and prints its progress. The operation continues if the client exits. */
final class ProgressFollower {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Covers the restart of an instance or a failover of the control database. */
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(2);

  @Option(names = "--no-wait", order = 60, description = "Do not wait for the result.")
  boolean noWait;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      order = 61,
      converter = TimeArguments.DurationConverter.class,
      description = "Stop waiting after this time, such as 10m, and exit with 4.")
  @Nullable Duration timeout;

  /** The timeout covers all operations of a command. */
  private @Nullable Long firstPollNanos;

  /** Lets the command do its own part of an operation, after each poll. */
  Consumer<JsonNode> participant = _ -> {};

  /** Follows an operation that this command has just started. */
  ExitStatus followNew(
      ClientSession session, JsonNode operation, Function<JsonNode, Progress> reader) {
    Progress progress = reader.apply(operation);
    announce(session, progress);
    ExitStatus status = follow(session, operation, reader, Progress::needsUser);
    return noWait && status == ExitStatus.PENDING && !progress.needsUser() ? ExitStatus.OK : status;
  }

  static void announce(ClientSession session, Progress progress) {
    session.printMessage(
        progress.needsClient()
            ? "\nAccepted. Keep this command running; without it, the job stops before the next host."
            : "\nAccepted. It continues if you disconnect. To reconnect: %s wait %s"
                .formatted(Cli.name(), progress.waitArguments()));
  }

  /**
   * @param stopEarly whether to stop although the operation is pending
   */
  ExitStatus follow(
      ClientSession session,
      JsonNode initialResponse,
      Function<JsonNode, Progress> reader,
      Predicate<Progress> stopEarly) {
    JsonNode lastResponse = poll(session, initialResponse, reader, stopEarly);
    Progress progress = reader.apply(lastResponse);
    session.printResult(lastResponse, progress.summary());
    return progress.status();
  }

  /** Like {@link #follow}, but returns the last response instead of printing it. */
  JsonNode poll(
      ClientSession session,
      JsonNode initialResponse,
      Function<JsonNode, Progress> reader,
      Predicate<Progress> stopEarly) {
    long lastResponseNanos = session.time().nanoTime();
    long startNanos = firstPollNanos == null ? lastResponseNanos : firstPollNanos;
    firstPollNanos = startNanos;
    boolean connected = true;
    Set<String> printedLines = Set.of();
    JsonNode currentResponse = initialResponse;
    while (true) {
      Progress progress = reader.apply(currentResponse);
      Duration elapsed = Duration.ofNanos(session.time().nanoTime() - startNanos);
      for (String event : progress.events()) {
        if (!printedLines.contains(event)) {
          session.printMessage("%4d s  %s".formatted(elapsed.toSeconds(), event));
        }
      }
      printedLines = Set.copyOf(progress.events());
      if (progress.status() != ExitStatus.PENDING
          || noWait
          || stopEarly.test(progress)
          || (timeout != null && elapsed.compareTo(timeout) >= 0)) {
        return currentResponse;
      }
      if (connected) {
        participant.accept(currentResponse);
        lastResponseNanos = session.time().nanoTime();
      }
      session.sleep(POLL_INTERVAL);
      try {
        currentResponse = session.api().get(progress.path());
        connected = true;
      } catch (ApiException e) {
        if (!e.isTransient()
            || session.time().nanoTime() - lastResponseNanos > MAX_OUTAGE.toNanos()) {
          throw new ClientException(
              ExitStatus.PENDING,
              "The result is unknown, and the operation may still be running. " + e.getMessage(),
              e);
        }
        if (connected) {
          session.terminal().printError("Retrying. " + e.getMessage());
        }
        connected = false;
      }
    }
  }
}
