package org.failoverdashboard.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Keeps nonstandard terms out of the manual, the page templates and the Java code. The glossary in
 * docs/concepts/overview.md has the terms to use instead.
 */
class VocabularyTest {
  private static final String NONSTANDARD_TERMS =
      """
      nobody | somebody | whoever | people | persons? | rights | tells? | told | mend(s|ed)?
      | observers? | away | (an|by)\\s+order | lift(s|ed)? | elector(ate|s) | homecoming
      | appointments? | brake | hands\\s+off | patience | hesitation | carr(y|ies|ied)\\s+(out|on)
      | tend(s|ed)? | sign\\s+of\\s+life | foundations | worlds | looks?\\s+(at|after)
      """;

  /** The further terms have a technical meaning in code, such as a sealed type or a cut link. */
  private static final Pattern TERM_IN_TEXT =
      anyOf(
          """
          (the|this)\\s+program | watch(es|ed|ing)? | silent | cut | ordered | home
          | empty(ing)?\\s+(a|the)\\s+region | seal(s|ed)? | ledger | company | drawn?
          """);

  private static final Pattern TERM_IN_JAVA =
      anyOf(
          """
          storms? | equipment | in\\s+hand | go\\s+on | uncuttable | hearers? | came\\s+back
          | led\\s+elsewhere | watched\\s+only | ordered\\s+(by|at)$
          """);

  /** Matches a comment, a literal or an identifier, and captures the first and the last. */
  private static final Pattern JAVA_TOKEN =
      Pattern.compile(
          "(?s)(/\\*.*?\\*/|//[^\n]*)|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'\\\\?.'|(\\w+)");

  /** The manual documents this policy field under the same name. */
  private static final Pattern DOCUMENTED_NAME = Pattern.compile("(?i)observers_?required");

  private static final Pattern VISIBLE_ATTRIBUTE =
      Pattern.compile(
          "(?:[lL]abel|title|placeholder|alt|(?:name=\"(?:label|hint|title)\"|<h:[^<>]*)\\s+value)=\"([^\"]*)\"");

  @Test
  void manualUsesStandardTerms() throws IOException {
    assertThat(DocumentsTest.pages())
        .hasSizeGreaterThan(20)
        .allSatisfy(page -> assertThat(findTermsInMarkdown(Files.readString(page))).isEmpty());
  }

  @Test
  void templatesUseStandardTerms() throws IOException {
    try (Stream<Path> files = Files.walk(DocumentsTest.ROOT.resolve("webapp/src/main/webapp"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".xhtml")))
          .hasSizeGreaterThan(20)
          .allSatisfy(page -> assertThat(findTermsInTemplate(Files.readString(page))).isEmpty());
    }
  }

  @Test
  void javaUsesStandardTerms() throws IOException {
    try (Stream<Path> files = Files.walk(DocumentsTest.ROOT)) {
      assertThat(files.filter(VocabularyTest::isJavaSource))
          .hasSizeGreaterThan(1_000)
          .allSatisfy(
              file -> assertThat(findTermsInJava(Files.readString(file))).as("%s", file).isEmpty());
    }
  }

  /** Literals are exempt, because they hold the stored and published names. */
  @Test
  void findsNonstandardTermsInIdentifiersAndCommentsButNotInLiterals() {
    assertThat(
            findTermsInJava(
                """
                /** Nobody uses {@code person}. */
                record ObserverHead(@JsonProperty("told") int IN_HAND, int observersRequired) {}
                char quote = '"'; // was told
                """))
        .containsExactly("Nobody", "Observer", "IN HAND", "told");
  }

  @Test
  void findsNonstandardTermsInVisibleTextButNotInCode() {
    assertThat(findTermsInMarkdown("Nobody reads `observer` or [this](people.md).\n```\ncut\n```"))
        .containsExactly("Nobody");
    assertThat(
            findTermsInTemplate(
                "<a class=\"home\" title=\"Rights\">#{person.name} #{x ? 'is away' : ''} told</a>"))
        .containsExactlyInAnyOrder("Rights", "away", "told");
  }

  private static List<String> findTermsInMarkdown(String page) {
    return findTerms(TERM_IN_TEXT, page.replaceAll("(?s)```.*?```|`[^`]*`|]\\([^)]*\\)", " "));
  }

  private static List<String> findTermsInTemplate(String page) {
    // Of an expression, only string literals with several words count as text.
    String markup =
        Pattern.compile("#\\{[^}]*}")
            .matcher(page.replaceAll("(?s)<!--.*?-->|<code.*?</code>", " "))
            .replaceAll(expression ->
                Pattern.compile("'[^']*'")
                    .matcher(expression.group())
                    .results()
                    .map(MatchResult::group)
                    .filter(literal -> literal.contains(" "))
                    .collect(Collectors.joining(" "))
                    .replaceAll("[^\\w-]", " "));
    String attributes =
        VISIBLE_ATTRIBUTE
            .matcher(markup)
            .results()
            .map(match -> match.group(1))
            .collect(Collectors.joining(" "));
    return findTerms(TERM_IN_TEXT, markup.replaceAll("<[^>]*>", " ") + " " + attributes);
  }

  private static boolean isJavaSource(Path file) {
    return DocumentsTest.ROOT.relativize(file).toString().matches("(?!target/).*/src/.*\\.java");
  }

  private static List<String> findTermsInJava(String source) {
    return JAVA_TOKEN
        .matcher(source)
        .results()
        .filter(token -> token.group(1) != null || token.group(2) != null)
        .map(token -> DOCUMENTED_NAME.matcher(token.group()).replaceAll(""))
        .map(text -> text.replaceAll("\\{@code [^}]*}|(?<=[a-z])(?=[A-Z])|_", " "))
        .flatMap(text -> findTerms(TERM_IN_JAVA, text).stream())
        .toList();
  }

  private static List<String> findTerms(Pattern terms, String text) {
    return terms.matcher(text).results().map(MatchResult::group).toList();
  }

  private static Pattern anyOf(String furtherTerms) {
    return Pattern.compile(
        "(?ix) (?<![\\w-]) (%s | %s) (?![\\w-])".formatted(NONSTANDARD_TERMS, furtherTerms));
  }
}
