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
  private final ByteArrayOutputStream lineBuffer = new ByteArrayOutputStream();
  private final StringBuilder messages = new StringBuilder();
  private StringBuilder report = new StringBuilder();
  private boolean reportComplete;
  private String reportProblem = "the output ended early";

  RejoinOutput(ReportHandler handler) {
    this.handler = handler;
  }

  void append(byte[] bytes) {
    for (byte nextByte : bytes) {
      if (nextByte == '\n') {
        endLine();
      } else if (lineBuffer.size() < MAX_REPORT_LENGTH) {
        lineBuffer.write(nextByte);
      }
    }
  }

  /**
   * Retries a report that could not be stored, and returns the end of the messages, where errors
   * are.
   */
  String finish() {
    endLine();
    if (reportComplete && !report.isEmpty()) {
      deliverReport();
    }
    String messageText = messages.toString().strip();
    return report.isEmpty()
        ? messageText
        : "The lost-transactions report was not stored: "
            + reportProblem
            + ". Read report.jsonl in the saved directory.\n"
            + messageText;
  }

  private void endLine() {
    String lineText = lineBuffer.toString(UTF_8);
    lineBuffer.reset();
    // A wrapper may put a timestamp or a host name before each line.
    int prefixIndex = lineText.indexOf(REPORT_PREFIX);
    if (prefixIndex < 0) {
      messages.append(lineText).append('\n');
      messages.delete(0, Math.max(0, messages.length() - MAX_MESSAGE_LENGTH));
      return;
    }
    String reportJson = lineText.substring(prefixIndex + REPORT_PREFIX.length()).strip();
    if (report.length() > MAX_REPORT_LENGTH) {
      reportProblem = "it exceeds 16 MB";
    } else if (reportJson.equals(END_MARKER)) {
      reportComplete = true;
      deliverReport(); // A base backup may follow and take hours.
    } else if (!reportJson.isEmpty()) {
      report.append(reportJson).append('\n');
    }
  }

  private void deliverReport() {
    try {
      handler.accept(report.toString());
      report = new StringBuilder();
    } catch (SQLException failure) {
      reportProblem = Sql.errorSummary(failure);
    } catch (IllegalArgumentException parseError) {
      reportProblem = String.valueOf(parseError.getMessage());
    }
  }
}
