package org.failoverdashboard.core.readiness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.GeneratedSection;
import org.junit.jupiter.api.Test;

/** Checks the readiness checks in the manual against the code. */
class ReadinessDocumentTest {
  private static final Path DOCUMENT = Path.of("../../docs/reference/rules-and-checks.md");

  @Test
  void documentMatchesCheckTable() throws IOException {
    GeneratedSection.assertCurrent(DOCUMENT, "checks", table());
  }

  private static String table() {
    return """
    | Check | Effect | Condition | What to do | Statement |
    |---|---|---|---|---|
    %s
    """
        .formatted(
            Stream.concat(ReadinessTable.ROWS.stream(), UnverifiedChecks.ROWS.stream())
                .map(ReadinessDocumentTest::row)
                .collect(Collectors.joining("\n")));
  }

  private static String row(ReadinessCheck check) {
    String statement = check.statement();
    return "| `%s` | %s | %s | %s | %s |"
        .formatted(
            check.id(),
            UnverifiedChecks.ROWS.contains(check) ? "not verified" : check.severity().words(),
            check.when(),
            check.remedy().replace("|", "\\|"),
            statement == null ? "" : "`" + statement.replace('\n', ' ') + "`");
  }
}
