package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every setting is listed in {@code docs/reference/configuration.md}. */
class SettingsDocumentTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern READ =
      Pattern.compile("(?:@ConfigProperty\\(\\s*name = |<variable name=)\"(failover\\.[a-z.-]+)\"");

  /** Set by the launcher, never by users. */
  private static final Set<String> INTERNAL =
      Set.of("FAILOVER_LAB_CONTROL", "FAILOVER_WAR", "FAILOVER_UNREAD_SETTINGS");

  @Test
  void everySettingIsDocumented() throws IOException {
    String document = Files.readString(ROOT.resolve("docs/reference/configuration.md"));
    Set<String> missing = new TreeSet<>();
    for (Path file : sources()) {
      READ.matcher(Files.readString(file))
          .results()
          .map(SettingsDocumentTest::variable)
          .filter(name -> !INTERNAL.contains(name) && !document.contains(name + "`"))
          .forEach(missing::add);
    }

    assertThat(missing).isEmpty();
  }

  /** As MicroProfile Config looks for it in the environment. */
  private static String variable(MatchResult read) {
    return read.group(1).replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
  }

  private static List<Path> sources() throws IOException {
    try (Stream<Path> java = Files.walk(ROOT.resolve("modules"));
        Stream<Path> web = Files.walk(ROOT.resolve("webapp/src/main/java"));
        Stream<Path> liberty = Files.walk(ROOT.resolve("liberty-config"))) {
      return Stream.of(java, web, liberty)
          .flatMap(files -> files)
          .filter(file ->
              file.toString().matches(".*(src/main/java/.*\\.java|liberty-config/.*\\.xml)"))
          .toList();
    }
  }
}
