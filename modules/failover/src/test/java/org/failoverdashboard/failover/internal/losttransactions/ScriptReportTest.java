package org.failoverdashboard.failover.internal.losttransactions;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.failover.api.LostRows;
import org.failoverdashboard.failover.api.LostRows.Origin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptReportTest {
  @ParameterizedTest
  @CsvSource({
    "66, end, '', 66 lost transactions",
    "0, end, '', No lost transactions",
    "1, gap, row_limit, 1 lost transaction (incomplete downloads)",
    "66, gap, wal, At least 66 lost transactions (incomplete report)",
    "66, gap, from_a_newer_script, At least 66 lost transactions (incomplete report)",
    "0, gap, wal, An unknown number of lost transactions (incomplete report)"
  })
  void headlineSummarizesMissingTransactions(
      int count, String type, String reason, String headline) {
    String lines =
        """
        {"type":"begin"}
        {"type":"totals","transactions":%d}
        {"type":"%s","reason":"%s"}
        """
            .formatted(count, type, reason);

    assertThat(new ScriptReport("a", lines, false).report(true).summary()).isEqualTo(headline);
  }

  @Test
  void ambiguousRowsOfAnOlderScriptAreComparedWithTheTable() {
    ScriptReport.Parts parts =
        ScriptReport.split(
            """
            {"type":"begin"}
            {"type":"totals","transactions":2,"changes":[{"file":"9","inserts":2,"updates":1},{"file":"8","inserts":1}]}
            {"type":"table","file":"1","database":"d","schema":"pg_catalog","name":"pg_class"}
            {"type":"table","file":"9","database":"d","schema":"s","name":"t","columns":["c"]}
            {"type":"row","file":"9","xid":7,"values":["1"],"updated":false}
            {"type":"row","file":"9","xid":8,"values":["2"],"updated":true}
            """);

    LostRows rows =
        new ScriptReport("a", parts.summary(), false).rows("a-9", parts.rows()).orElseThrow();

    assertThat(rows.rows())
        .map(LostRows.Row::origin)
        .containsExactly(Origin.REINSERTED, Origin.UNKNOWN);
    assertThat(rows.complete()).isFalse();
    assertThat(rows.warnings()).singleElement().asString().contains("older rejoin.sh");
  }
}
