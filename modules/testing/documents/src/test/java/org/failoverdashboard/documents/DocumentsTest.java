package org.failoverdashboard.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks the links and settings in the documentation. */
class DocumentsTest {
  static final Path ROOT = Path.of("../../..");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");
  private static final Pattern LINK =
      Pattern.compile("]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  /** In the environment, or in Liberty's server.xml. */
  private static final Pattern GIVEN =
      Pattern.compile("(FAILOVER_[A-Z_]+)=|<variable name=\"(failover\\.[a-z.-]+)\"");

  private static final Pattern LIBERTYS =
      Pattern.compile("<include location=\"\\$\\{server\\.config\\.dir}/([^\"]*)\"");

  @Test
  void everyLinkResolves() throws IOException {
    List<String> lost = new ArrayList<>();
    int links = 0;
    for (Path page : pages()) {
      String text = BLOCK.matcher(Files.readString(page)).replaceAll("");
      for (MatchResult link : LINK.matcher(text).results().toList()) {
        links++;
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(target) || !hasHeading(target, link.group(2))) {
          lost.add(page + ": " + link.group());
        }
      }
    }

    assertThat(lost).isEmpty();
    assertThat(links).isGreaterThan(100);
  }

  private static boolean hasHeading(Path page, @Nullable String anchor) throws IOException {
    return anchor == null
        || HEADING
            .matcher(BLOCK.matcher(Files.readString(page)).replaceAll(""))
            .results()
            .map(heading -> anchor(heading.group(1)))
            .anyMatch(anchor::equals);
  }

  /** As GitHub makes it of a heading. */
  private static String anchor(String heading) {
    return heading
        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
        .strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N}_\\- ]", "")
        .replace(' ', '-');
  }

  @Test
  void everySettingInAnExampleIsDocumented() throws IOException {
    String known = Files.readString(ROOT.resolve("docs/reference/configuration.md"));
    List<String> unknown = new ArrayList<>();
    int settings = 0;
    for (Path page : pages()) {
      for (MatchResult given : GIVEN.matcher(Files.readString(page)).results().toList()) {
        settings++;
        String setting =
            given.group(1) == null
                ? given.group(2).toUpperCase(Locale.ROOT).replaceAll("[.-]", "_")
                : given.group(1);
        if (!known.contains("`" + setting + "`")
            && !known.contains("`" + setting.replaceFirst("_FILE$", "") + "`")) {
          unknown.add(page + ": " + given.group());
        }
      }
      for (MatchResult file : LIBERTYS.matcher(Files.readString(page)).results().toList()) {
        assertThat(ROOT.resolve(file.group(1))).exists();
      }
    }

    assertThat(unknown).isEmpty();
    assertThat(settings).isGreaterThan(20);
  }

  static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of("README.md", "SECURITY.md", "CONTRIBUTING.md").map(ROOT::resolve), docs)
          .filter(page -> page.toString().endsWith(".md"))
          .toList();
    }
  }
}
