package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/readiness.md} is the table of checks as people read it; run with {@code
 * -Ddocs.write=true} to take a change over.
 */
class ReadinessDocumentTest {
  private static final Path DOCUMENT = Path.of("..", "..", "docs", "readiness.md");

  @Test
  void documentMatchesCheckTable() throws IOException {
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, document());
    }

    assertThat(Files.readString(DOCUMENT)).isEqualTo(document());
  }

  private static String document() {
    return """
    # Readiness

    Most things that make a failover or switchover fail can be found beforehand. About every half
    minute the program signs in to every server anew and checks whether it could act there. It
    changes nothing but [the mark by which it holds the cluster](foundations.md#two-installations).
    On a cluster that it holds it also runs `ALTER SYSTEM` once an hour, for `primary_slot_name` as
    it stands in `postgresql.auto.conf`: whether that works is told by nothing else.

    The findings are on the cluster's page under "Could we act now?", at
    `GET /api/v1/clusters/{name}/readiness` and `GET /api/v1/readiness`, and in the events
    `cluster.readiness_changed`. Where the dashboard itself can help, the page has a button for it.

    * A cluster is **ready** if its primary, were it lost now, would be replaced automatically by
      one that takes writes.
    * A switchover is refused if a check forbids it, before anything is changed. The checks are made
      anew before each one. `explain` and dry runs take them into account.
    * An automatic failover is tried in spite of the checks, since the primary is lost already. Only
      a cluster that is watched only is never acted on.
    * A fault of a standby bars that standby. One that could not be cut from its primary counts as
      away, too: nobody could read what it has confirmed.
    * What forbids a failover also forbids a switchover; a fault of the primary forbids only the
      switchover.

    `{node}` is the server, `{name}` and `{value}` are what was found there. Run the statements in
    psql one by one, since `ALTER SYSTEM` cannot run in a transaction. `ReadinessDocumentTest`
    writes this table from the code.

    | check | when | what would happen | what to do | statement |
    |---|---|---|---|---|
    %s
    """
        .formatted(
            ReadinessTable.ROWS.stream()
                .map(ReadinessDocumentTest::row)
                .collect(Collectors.joining("\n")));
  }

  private static String row(ReadinessCheck check) {
    String statement = check.statement();
    return "| `%s`, %s | %s | %s | %s | %s |"
        .formatted(
            check.id(),
            check.severity().words(),
            check.when(),
            check.consequence(),
            check.remedy().replace("|", "\\|"),
            statement == null ? "" : "`" + statement.replace('\n', ' ') + "`");
  }
}
