package org.failoverdashboard.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.documents.DocumentsTest.ROOT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a command runs every test, and that the script, the guide and CI agree on the suites.
 */
final class SuitesTest {
  private static final List<String> CORE_AND_BENCH = List.of("core", "bench");
  private static final List<String> RUN_BY_CI = List.of("core", "smoke");

  private final List<String> suites =
      matches("^(?:RELEASE_)?SUITES=\"([^\"]*)\"", read("scripts/suites.sh")).stream()
          .flatMap(Pattern.compile("\\s+")::splitAsStream)
          .toList();

  @Test
  void everyTestClassBelongsToTheCoreOrASuite() throws IOException {
    assertThat(testSources().stream().filter(file -> !isAssigned(file, read(file))))
        .as(
            "Name each class *Test or *IT, and tag each *IT with core or one of %s. See docs/development/testing.md.",
            suites)
        .isEmpty();
  }

  @Test
  void everySuiteHasTests() throws IOException {
    assertThat(testSources().stream().flatMap(file -> tags(" *", read(file)).stream()).distinct())
        .containsAll(suites);
  }

  @Test
  void guideListsTheSuites() {
    assertThat(suitesInGuideSection("Suites")).isNotEmpty().isEqualTo(suites);
  }

  @Test
  void ciRunsATestOfEverySuiteOrTheGuideSaysWhyNot() throws IOException {
    List<String> suitesInCi =
        testSources().stream()
            .map(file -> tags(" *", read(file)))
            .filter(tags -> tags.stream().anyMatch(RUN_BY_CI::contains))
            .flatMap(List::stream)
            .toList();

    assertThat(suites.stream().filter(suite -> !suitesInCi.contains(suite)))
        .as("Tag a test of each suite with smoke, or list the suite under CI in the testing guide.")
        .containsExactlyElementsOf(suitesInGuideSection("CI"));
  }

  @Test
  void ciNamesExistingSuites() {
    assertThat(matches("^([^#\\n].*)", read(".ci/suites")))
        .doesNotHaveDuplicates()
        .isSubsetOf(suites);
  }

  @ParameterizedTest
  @CsvSource({
    "AnIT, pages fault, core, true",
    "AnIT, pages smoke, '', true",
    "AnIT, pages, smoke, true",
    "AnIT, smoke, '', false",
    "AnIT, '', '', false",
    "AnIT, fault, '', false",
    "AnIT, misspelled, '', false",
    "AnIT, pages forms, '', false",
    "AnIT, pages, fault, false",
    "ATest, '', slow, true",
    "ATest, '', long, false",
    "Misnamed, pages, '', false"
  })
  void rejectsMissingUnknownAndAmbiguousTags(
      String name, String classTags, String methodTag, boolean assigned) {
    String source =
        classTags.replaceAll("(\\w+) ?", "@Tag(\"$1\")\n")
            + "class "
            + name
            + " {\n  @Test\n"
            + methodTag.replaceAll("\\w+", "  @Tag(\"$0\")");

    assertThat(isAssigned(name + ".java", source)).isEqualTo(assigned);
  }

  private boolean isAssigned(String file, String source) {
    if (file.endsWith("IT.java")) {
      List<String> groups =
          tags("", source).stream().filter(tag -> !tag.matches("fault|smoke")).toList();
      return groups.size() == 1
          && (suites.containsAll(groups) || CORE_AND_BENCH.containsAll(groups))
          && RUN_BY_CI.containsAll(tags(" +", source));
    }
    if (file.endsWith("Test.java")) {
      return tags(" *", source).stream()
          .allMatch(tag -> tag.equals("slow") || suites.contains(tag));
    }
    // The script selects classes by their own name and tags, and cannot see inherited tags.
    return tags(" *", source).isEmpty()
        && (!matches("^(public )?abstract class", source).isEmpty()
            || matches("^ +@(\\w*Test|TestFactory)\\b", source).isEmpty());
  }

  private static List<String> suitesInGuideSection(String heading) {
    String section =
        matches("(?s)^## " + heading + "$(.*?)^## ", read("docs/development/testing.md"))
            .getFirst();
    return matches("^\\| `([a-z-]+)` \\|", section);
  }

  private static List<String> testSources() throws IOException {
    List<String> sources = new ArrayList<>();
    for (String module : matches("<module>(.*)</module>", read("pom.xml"))) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
        files
            .map(file -> ROOT.relativize(file).toString())
            .filter(file -> file.matches(".*/src/test/.*\\.java"))
            .forEach(sources::add);
      }
    }
    return sources;
  }

  private static List<String> tags(String indentation, String source) {
    return matches("^" + indentation + "@Tag\\(\"?([^\")]*)", source);
  }

  private static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static String read(String file) {
    try {
      return Files.readString(ROOT.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
