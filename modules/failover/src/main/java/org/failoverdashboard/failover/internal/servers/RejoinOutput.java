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
  private static final int MAX_MESSAGE_LENGTH = 2_000;
  private static final int MAX_REPORT_LENGTH = 16_000_000;
  private static final String REPORT_PREFIX = "rejoin-report: ";
  private static final String END_MARKER = "{\"type\":\"end\"}";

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
    for (byte nextByte : bytes) {
      if (nextByte == '\n') {
        endLine();
      } else if (line.size() < MAX_REPORT_LENGTH) {
        line.write(nextByte);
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
      deliverReport();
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
    int start = text.indexOf(REPORT_PREFIX);
    if (start < 0) {
      messages.append(text).append('\n');
      messages.delete(0, Math.max(0, messages.length() - MAX_MESSAGE_LENGTH));
      return;
    }
    String json = text.substring(start + REPORT_PREFIX.length()).strip();
    if (report.length() > MAX_REPORT_LENGTH) {
      problem = "it exceeds 16 MB";
    } else if (json.equals(END_MARKER)) {
      complete = true;
      deliverReport(); // A base backup may follow and take hours.
    } else if (!json.isEmpty()) {
      report.append(json).append('\n');
    }
  }

  private void deliverReport() {
    try {
      handler.accept(report.toString());
      report = new StringBuilder();
    } catch (SQLException failure) {
      problem = Sql.errorSummary(failure);
    } catch (IllegalArgumentException parseError) {
      problem = String.valueOf(parseError.getMessage());
    }
  }
}
