package org.failoverdashboard.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.time.Time;

/**
 * The connection and the output of a running command.
 *
 * @param json whether standard output is reserved for JSON
 */
public record ClientSession(ApiClient api, Terminal terminal, Time time, boolean json) {

  /** Prints the command's result in the selected format. */
  public void printResult(JsonNode result, String text) {
    terminal.print(json ? result.toPrettyString() : text);
  }

  /** Prints a plan or progress. */
  public void printMessage(String text) {
    if (json) {
      terminal.printError(text);
    } else {
      terminal.print(text);
    }
  }

  public void sleep(Duration duration) {
    try {
      time.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClientException.failed("Interrupted while waiting.", e);
    }
  }

  /** Polls every second, and returns whether the condition held before the timeout. */
  public boolean await(Duration timeout, BooleanSupplier condition) {
    long startNanos = time.nanoTime();
    while (!condition.getAsBoolean()) {
      if (time.nanoTime() - startNanos > timeout.toNanos()) {
        return false;
      }
      sleep(Duration.ofSeconds(1));
    }
    return true;
  }

  /** Repeats a request that the server refuses or does not answer, until the timeout. */
  public void retry(Duration timeout, Runnable request) {
    if (!await(timeout, () -> succeeds(request))) {
      request.run();
    }
  }

  private static boolean succeeds(Runnable request) {
    try {
      request.run();
      return true;
    } catch (ApiException _) {
      return false;
    }
  }
}
