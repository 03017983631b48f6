package org.failoverdashboard.core.domain;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.failoverdashboard.core.GeneratedSection;
import org.junit.jupiter.api.Test;

/** Checks the rules and guards in the manual against the code. */
class RuleTableDocumentTest {
  private static final Path DOCUMENT = Path.of("../../docs/reference/rules-and-checks.md");

  @Test
  void documentMatchesRuleTable() throws IOException {
    GeneratedSection.assertCurrent(
        DOCUMENT,
        "rules",
        "| Rule | Condition | Action | Reason |\n|---|---|---|---|\n" + formatRules());
    GeneratedSection.assertCurrent(
        DOCUMENT, "guards", "| Guard | What to do |\n|---|---|\n" + formatGuards());
  }

  private static String formatRules() {
    return RuleTable.RULES.stream()
        .map(rule ->
            "| `%s` | %s | `%s` | %s |"
                .formatted(rule.id(), rule.condition(), rule.outcome(), rule.why()))
        .collect(Collectors.joining("\n"));
  }

  private static String formatGuards() {
    return Arrays.stream(FailoverGuard.values())
        .map(guard -> "| `%s` | %s |".formatted(guard.id(), guard.override()))
        .collect(Collectors.joining("\n"));
  }
}
