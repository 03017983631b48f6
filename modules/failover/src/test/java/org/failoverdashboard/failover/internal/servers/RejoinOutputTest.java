package org.failoverdashboard.failover.internal.servers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejoinOutputTest {
  private static final String ROW_LINE = "rejoin-report: [\"é secret\"]\n";
  private static final String END_LINE = "rejoin-report: {\"type\":\"end\"}\n";

  private final List<String> reports = new ArrayList<>();
  private final RejoinOutput output = new RejoinOutput(reports::add);

  @Test
  void deliversTheReportBeforeTheCommandEnds() {
    for (byte nextByte : ("saved\n" + ROW_LINE + END_LINE + "done").getBytes(UTF_8)) {
      output.append(new byte[] {nextByte});
    }

    assertThat(reports).containsExactly("[\"é secret\"]\n");
    assertThat(output.finish()).isEqualTo("saved\ndone");
    assertThat(reports).hasSize(1);
  }

  @Test
  void hidesTheRowsOfATruncatedReport() {
    output.append(ROW_LINE.strip().getBytes(UTF_8));

    assertThat(output.finish()).contains("ended early").doesNotContain("secret");
    assertThat(reports).isEmpty();
  }

  @Test
  void rejectsAnOversizedReport() {
    output.append(
        (("rejoin-report: " + "x".repeat(1_000_000) + "\n").repeat(17) + END_LINE).getBytes(UTF_8));

    assertThat(output.finish()).contains("exceeds 16 MB");
    assertThat(reports).isEmpty();
  }

  @Test
  void retriesStoringReportAndReportsFailure() {
    RejoinOutput failingOutput =
        new RejoinOutput(lines -> {
          reports.add(lines);
          throw new SQLException("connection refused");
        });
    failingOutput.append((ROW_LINE + END_LINE).getBytes(UTF_8));

    assertThat(failingOutput.finish()).contains("was not stored: connection refused");
    assertThat(reports).hasSize(2);
  }
}
