package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/rules.md} matches the rule table. Run with {@code -Ddocs.write=true} to
 * regenerate the page.
 */
class RuleTableDocumentTest {
  private static final Path DOCUMENT = Path.of("..", "..", "docs", "rules.md");

  @Test
  void documentMatchesRuleTable() throws IOException {
    if (Boolean.getBoolean("docs.write")) {
      Files.createDirectories(DOCUMENT.getParent());
      Files.writeString(DOCUMENT, document());
    }

    assertThat(Files.readString(DOCUMENT)).isEqualTo(document());
  }

  private static String document() {
    return """
    # Rules

    These rules decide the action for a cluster. The first matching rule applies.
    `RuleTableDocumentTest` generates this page from the code.

    | Rule | Condition | Action | Reason |
    |---|---|---|---|
    %s

    ## Guards

    Each guard blocks a failover (rule `vetoed`) until it is resolved or overridden.

    | Guard | What to do |
    |---|---|
    %s

    ## Diagram

    ```mermaid
    flowchart TD
    %s
    ```
    """
        .formatted(rows(), guards(), diagram());
  }

  private static String rows() {
    return RuleTable.ROWS.stream()
        .map(rule ->
            "| `%s` | %s | **%s** | %s |"
                .formatted(rule.id(), rule.condition(), rule.outcome(), rule.why()))
        .collect(Collectors.joining("\n"));
  }

  private static String guards() {
    return Arrays.stream(FailoverGuard.values())
        .map(guard -> "| `%s` | %s |".formatted(guard.id(), guard.override()))
        .collect(Collectors.joining("\n"));
  }

  private static String diagram() {
    StringBuilder lines = new StringBuilder("  observed([new observation])");
    String before = "observed -->";
    for (int i = 0; i < RuleTable.ROWS.size(); i++) {
      RuleTable.Rule rule = RuleTable.ROWS.get(i);
      lines.append("\n  %s r%d{\"%s\"}".formatted(before, i, rule.condition()));
      lines.append("\n  r%d -- yes --> o%d[\"%s: %s\"]".formatted(i, i, rule.id(), rule.outcome()));
      before = "r%d -- no -->".formatted(i);
    }
    return lines.toString();
  }
}
