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
    GeneratedSection.assertCurrent(DOCUMENT, "checks", formatTable());
  }

  private static String formatTable() {
    return """
    | Check | Effect | Condition | What to do | Statement |
    |---|---|---|---|---|
    %s
    """
        .formatted(
            Stream.concat(ReadinessTable.CHECKS.stream(), UnverifiedChecks.CHECKS.stream())
                .map(ReadinessDocumentTest::formatRow)
                .collect(Collectors.joining("\n")));
  }

  private static String formatRow(ReadinessCheck check) {
    String statement = check.statement();
    return "| `%s` | %s | %s | %s | %s |"
        .formatted(
            check.id(),
            UnverifiedChecks.CHECKS.contains(check) ? "not verified" : check.severity().words(),
            check.when(),
            check.remedy().replace("|", "\\|"),
            statement == null ? "" : "`" + statement.replace('\n', ' ') + "`");
  }
}
