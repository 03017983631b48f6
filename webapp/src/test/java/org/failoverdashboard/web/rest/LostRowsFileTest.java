package org.failoverdashboard.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.failover.api.LostRows;
import org.failoverdashboard.failover.api.LostRowsSql;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LostRowsFileTest {
  private final StringBuilder file = new StringBuilder();

  @Test
  void csvDistinguishesNullFromEmptyAndEscapesFormulas() throws IOException {
    LostRowsFile.writeCsv(
        table("t", row(false, null), row(false, ""), row(true, "=A1,\"x\"")), file);

    assertThat(file.toString().lines())
        .containsExactly(
            "lost_xid,lost_operation,id,note",
            "7,insert,-1,",
            "7,insert,-1,\"\"",
            "7,update,-1,\"'=A1,\"\"x\"\"\"");
  }

  @Test
  void sqlKeepsEachRowOnOneLineAndCommentsOutUpdates() {
    file.append(LostRowsSql.script(table("a\"\nb", row(false, null), row(true, "it's\n\\"))));

    String insert =
        "INSERT INTO \"public\".U&\"a\"\"\\000ab\" (\"id\",\"note\") OVERRIDING SYSTEM VALUE VALUES ";
    assertThat(file.toString().lines())
        .containsSubsequence(
            "BEGIN;",
            "INSERT INTO pg_temp.lost_rows VALUES (7,'INSERTED',NULL,'-1',NULL);",
            "-- "
                + insert
                + "('-1',E'it''s\\u000a\\\\') ON CONFLICT (\"id\") DO UPDATE SET \"note\" = excluded.\"note\"; -- xid 7",
            "COMMIT;");
  }

  @Test
  void fileNameMarksIncompleteExport() {
    assertThat(LostRowsFile.fileName(table("a b"), "csv")).isEqualTo("lost-a_b-incomplete.csv");
  }

  private static LostRows table(String name, LostRows.Row... rows) {
    return new LostRows(
        "shop",
        "public",
        name,
        List.of("id", "note"),
        List.of("id"),
        List.of(),
        List.of(rows),
        false,
        false,
        List.of(),
        "report",
        List.of(new LostRows.TableName("public", name)));
  }

  private static LostRows.Row row(boolean updated, @Nullable String note) {
    List<@Nullable String> values = new ArrayList<>();
    values.add("-1");
    values.add(note);
    return new LostRows.Row(
        7, updated ? LostRows.Origin.UPDATED : LostRows.Origin.INSERTED, values);
  }
}
