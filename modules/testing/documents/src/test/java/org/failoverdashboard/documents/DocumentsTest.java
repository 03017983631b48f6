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
  private static final Pattern CODE_BLOCK_PATTERN =
      Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");
  private static final Pattern LINK_PATTERN =
      Pattern.compile("]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING_PATTERN = Pattern.compile("(?m)^#+ (.*)$");

  /** In the environment, or in Liberty's server.xml. */
  private static final Pattern SETTING_PATTERN =
      Pattern.compile("(FAILOVER_[A-Z_]+)=|<variable name=\"(failover\\.[a-z.-]+)\"");

  private static final Pattern LIBERTY_INCLUDE_PATTERN =
      Pattern.compile("<include location=\"\\$\\{server\\.config\\.dir}/([^\"]*)\"");

  @Test
  void everyLinkResolves() throws IOException {
    List<String> brokenLinks = new ArrayList<>();
    int linkCount = 0;
    for (Path page : pages()) {
      String text = CODE_BLOCK_PATTERN.matcher(Files.readString(page)).replaceAll("");
      for (MatchResult link : LINK_PATTERN.matcher(text).results().toList()) {
        linkCount++;
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(target) || !hasHeading(target, link.group(2))) {
          brokenLinks.add(page + ": " + link.group());
        }
      }
    }

    assertThat(brokenLinks).isEmpty();
    assertThat(linkCount).isGreaterThan(100);
  }

  private static boolean hasHeading(Path page, @Nullable String anchor) throws IOException {
    return anchor == null
        || HEADING_PATTERN
            .matcher(CODE_BLOCK_PATTERN.matcher(Files.readString(page)).replaceAll(""))
            .results()
            .map(heading -> toAnchor(heading.group(1)))
            .anyMatch(anchor::equals);
  }

  /** As GitHub makes it of a heading. */
  private static String toAnchor(String heading) {
    return heading
        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
        .strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N}_\\- ]", "")
        .replace(' ', '-');
  }

  @Test
  void everySettingInAnExampleIsDocumented() throws IOException {
    String referenceText = Files.readString(ROOT.resolve("docs/reference/configuration.md"));
    List<String> undocumented = new ArrayList<>();
    int settings = 0;
    for (Path page : pages()) {
      for (MatchResult match : SETTING_PATTERN.matcher(Files.readString(page)).results().toList()) {
        settings++;
        String setting =
            match.group(1) == null
                ? match.group(2).toUpperCase(Locale.ROOT).replaceAll("[.-]", "_")
                : match.group(1);
        if (!referenceText.contains("`" + setting + "`")
            && !referenceText.contains("`" + setting.replaceFirst("_FILE$", "") + "`")) {
          undocumented.add(page + ": " + match.group());
        }
      }
      for (MatchResult file :
          LIBERTY_INCLUDE_PATTERN.matcher(Files.readString(page)).results().toList()) {
        assertThat(ROOT.resolve(file.group(1))).exists();
      }
    }

    assertThat(undocumented).isEmpty();
    assertThat(settings).isGreaterThan(20);
  }

  static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of("README.md", "CHANGELOG.md", "SECURITY.md", "CONTRIBUTING.md")
                  .map(ROOT::resolve),
              docs)
          .filter(page -> page.toString().endsWith(".md"))
          .toList();
    }
  }
}
