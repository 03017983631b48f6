package org.failoverdashboard.failover.api;

import java.time.Instant;
import org.failoverdashboard.common.errors.InvalidInputException;

/**
 * The state of a step that the command line client executes. Its component names are stored.
 *
 * @param stepStartedAt identifies the step and its attempt
 * @param sequence increases with each report, which shows that the client is still running
 * @param detail the current activity, or the result
 */
public record ClientReport(
    Instant stepStartedAt, long sequence, ClientState state, String detail, String output) {

  private static final int MAX_TEXT_LENGTH = 4_096;

  public enum ClientState {
    RUNNING,
    /** The host may run the instance that receives the reports, so they can pause. */
    REBOOTING,
    SUCCEEDED,
    FAILED
  }

  public ClientReport {
    detail = storable("detail", detail);
    output = storable("output", output);
  }

  private static String storable(String field, String text) {
    if (text.length() > MAX_TEXT_LENGTH) {
      throw new InvalidInputException(
          field, "must have at most " + MAX_TEXT_LENGTH + " characters");
    }
    return text.replaceAll("[\\p{Cntrl}&&[^\n\t]]", "");
  }
}
