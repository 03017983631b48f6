package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the alert reference in the manual against the code. */
class AlertDocumentTest {
  private static final Path DOCUMENT = Path.of("../../docs/operations/monitoring.md");

  @Test
  void documentMatchesAlertTable() throws IOException {
    String[] around =
        Files.readString(DOCUMENT)
            .split("(?s)(?<=<!-- generated: alerts -->).*?(?=<!-- end generated -->)", 2);
    String expected = around[0] + "\n\n" + kinds() + "\n" + around[1];
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, expected);
    }
    assertThat(Files.readString(DOCUMENT))
        .as("regenerate with -Ddocs.write=true")
        .isEqualTo(expected);
  }

  private static String kinds() {
    return AlertRules.ROWS.stream().map(AlertDocumentTest::part).collect(Collectors.joining("\n"));
  }

  /** Each alert has a heading, so that runbook URLs can link to it. */
  private static String part(AlertRule kind) {
    return """
    ### %s

    Severity: **%s**. Opens when %s%s. Resolves when %s.

    %s
    """
        .formatted(
            kind.id(),
            kind.severity().name().toLowerCase(Locale.ROOT),
            kind.when(),
            steady(kind.steady()),
            kind.until(),
            kind.remedy());
  }

  private static String steady(Duration steady) {
    if (steady.isZero()) {
      return "";
    }
    if (steady.toMillis() < 1_000) {
      return " (after " + steady.toMillis() + " ms)";
    }
    return steady.toSeconds() < 60
        ? " (after " + steady.toSeconds() + " s)"
        : " (after " + steady.toMinutes() + " min)";
  }
}
