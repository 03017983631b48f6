package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The last part of {@code docs/alerts.md} is the table of alerts as people read it; run with {@code
 * -Ddocs.write=true} to take a change over.
 */
class AlertDocumentTest {
  private static final Path DOCUMENT = Path.of("..", "..", "docs", "alerts.md");
  private static final String BEGIN = "<!-- written by AlertDocumentTest -->\n";

  @Test
  void theDocumentSaysWhatTheTableDoes() throws IOException {
    String text = Files.readString(DOCUMENT);
    String wanted = text.substring(0, text.indexOf(BEGIN) + BEGIN.length()) + kinds();
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, wanted);
    }

    assertThat(Files.readString(DOCUMENT)).isEqualTo(wanted);
  }

  private static String kinds() {
    return AlertRules.ROWS.stream().map(AlertDocumentTest::part).collect(Collectors.joining("\n"));
  }

  /** Each has an address of its own, for links in messages. */
  private static String part(AlertRule kind) {
    return """
    ### %s

    **%s**, when %s%s. It is over when %s.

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
      return ", for " + steady.toMillis() + " ms";
    }
    return steady.toSeconds() < 60
        ? ", for " + steady.toSeconds() + " s"
        : ", for " + steady.toMinutes() + " min";
  }
}
