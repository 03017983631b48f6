package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.junit.jupiter.api.Test;

/** Checks the alert reference in the manual against the code. */
class AlertDocumentTest {
  private static final Path DOCUMENT = Path.of("../../docs/reference/alerts.md");

  @Test
  void documentMatchesAlertTable() throws IOException {
    String[] surroundingText =
        Files.readString(DOCUMENT)
            .split("(?s)(?<=<!-- generated: alerts -->).*?(?=<!-- end generated -->)", 2);
    String expected = surroundingText[0] + "\n\n" + renderRules() + "\n" + surroundingText[1];
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, expected);
    }
    assertThat(Files.readString(DOCUMENT))
        .as("regenerate with -Ddocs.write=true")
        .isEqualTo(expected);
  }

  private static String renderRules() {
    return AlertRules.RULES.stream()
        .map(AlertDocumentTest::renderRule)
        .collect(Collectors.joining("\n"));
  }

  /** Each alert has a heading, so that runbook URLs can link to it. */
  private static String renderRule(AlertRule kind) {
    return """
    ### %s

    Severity: **%s**. Opens when %s%s. Ends when %s.%s

    %s
    """
        .formatted(
            kind.id(),
            kind.severity().name().toLowerCase(Locale.ROOT),
            kind.when(),
            formatDelay(kind.steady()),
            kind.until(),
            formatCauses(kind),
            formatRemedy(kind));
  }

  private static String formatRemedy(AlertRule kind) {
    String remedies =
        ReadinessTable.conditions().stream()
            .filter(it -> it.alert() != null && it.alert().id().equals(kind.id()))
            .map(it -> "- Finding `%s`: %s".formatted(it.id(), it.remedy()))
            .collect(Collectors.joining("\n"));
    return remedies.isEmpty() ? kind.remedy() : remedies;
  }

  private static String formatDelay(Duration delay) {
    if (delay.isZero()) {
      return "";
    }
    if (delay.toMillis() < 1_000) {
      return " (after " + delay.toMillis() + " ms)";
    }
    return delay.toSeconds() < 60
        ? " (after " + delay.toSeconds() + " s)"
        : " (after " + delay.toMinutes() + " min)";
  }

  private static String formatCauses(AlertRule kind) {
    String causes =
        kind.causes().stream()
            .map(it ->
                "`"
                    + it.rule().id()
                    + "`"
                    + (it.limit() == null ? "" : formatDelay(it.limit()).replace("after", "for")))
            .collect(Collectors.joining(" or "));
    return causes.isEmpty() ? "" : " Covered by " + causes + ".";
  }
}
