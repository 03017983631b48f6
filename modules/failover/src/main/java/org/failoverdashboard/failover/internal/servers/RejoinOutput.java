package org.failoverdashboard.failover.internal.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Separates the output of a rejoin command into messages and the lost-transactions report. Report
 * lines contain row values, so they never appear in the messages, which viewers can read.
 */
final class RejoinOutput {
  private static final int MESSAGE_LIMIT = 2_000;
  private static final int REPORT_LIMIT = 16_000_000;
  private static final String PREFIX = "rejoin-report: ";
  private static final String END = "{\"type\":\"end\"}";

  /** Stores a complete report. */
  @FunctionalInterface
  interface ReportHandler {
    void accept(String lines) throws SQLException;
  }

  private final ReportHandler handler;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final StringBuilder messages = new StringBuilder();
  private StringBuilder report = new StringBuilder();
  private boolean complete;
  private String problem = "the output ended early";

  RejoinOutput(ReportHandler handler) {
    this.handler = handler;
  }

  void append(byte[] bytes) {
    for (byte each : bytes) {
      if (each == '\n') {
        endLine();
      } else if (line.size() < REPORT_LIMIT) {
        line.write(each);
      }
    }
  }

  /**
   * Retries a report that could not be stored, and returns the end of the messages, where errors
   * are.
   */
  String finish() {
    endLine();
    if (complete && !report.isEmpty()) {
      deliver();
    }
    String text = messages.toString().strip();
    return report.isEmpty()
        ? text
        : "The lost-transactions report was not stored: "
            + problem
            + ". Read report.jsonl in the saved directory.\n"
            + text;
  }

  private void endLine() {
    String text = line.toString(UTF_8);
    line.reset();
    // A wrapper may put a timestamp or a host name before each line.
    int start = text.indexOf(PREFIX);
    if (start < 0) {
      messages.append(text).append('\n');
      messages.delete(0, Math.max(0, messages.length() - MESSAGE_LIMIT));
      return;
    }
    String json = text.substring(start + PREFIX.length()).strip();
    if (report.length() > REPORT_LIMIT) {
      problem = "it exceeds 16 MB";
    } else if (json.equals(END)) {
      complete = true;
      deliver(); // A base backup may follow and take hours.
    } else if (!json.isEmpty()) {
      report.append(json).append('\n');
    }
  }

  private void deliver() {
    try {
      handler.accept(report.toString());
      report = new StringBuilder();
    } catch (SQLException failure) {
      problem = Sql.errorSummary(failure);
    } catch (IllegalArgumentException invalid) {
      problem = String.valueOf(invalid.getMessage());
    }
  }
}
