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

/** Keeps nonstandard terms out of the manual and the page templates. Identifiers are exempt. */
class VocabularyTest {
  /** The glossary in docs/concepts/overview.md has the terms to use instead. */
  private static final Pattern NONSTANDARD_TERM_PATTERN =
      Pattern.compile(
          """
          (?ix) (?<![\\w-]) (
            (the|this)\\s+program | nobody | somebody | whoever | people | person | rights
            | tells? | told | mend(s|ed)? | observers? | watch(es|ed|ing)? | silent | away | cut
            | (an|by)\\s+order | ordered | lift(s|ed)? | elector(ate|s) | home(coming)?
            | empty(ing)?\\s+(a|the)\\s+region | appointments? | brake | hands\\s+off | seal(s|ed)?
            | patience | hesitation | ledger | carr(y|ies|ied)\\s+(out|on) | tend(s|ed)?
            | sign\\s+of\\s+life | company | foundations | worlds | drawn? | looks?\\s+(at|after)
          ) (?![\\w-])
          """);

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
  void findsNonstandardTermsInVisibleTextButNotInCode() {
    assertThat(findTermsInMarkdown("Nobody reads `observer` or [this](people.md).\n```\ncut\n```"))
        .containsExactly("Nobody");
    assertThat(
            findTermsInTemplate(
                "<a class=\"home\" title=\"Rights\">#{person.name} #{x ? 'is away' : ''} told</a>"))
        .containsExactlyInAnyOrder("Rights", "away", "told");
  }

  private static List<String> findTermsInMarkdown(String page) {
    return findNonstandardTerms(page.replaceAll("(?s)```.*?```|`[^`]*`|]\\([^)]*\\)", " "));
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
    return findNonstandardTerms(markup.replaceAll("<[^>]*>", " ") + " " + attributes);
  }

  private static List<String> findNonstandardTerms(String text) {
    return NONSTANDARD_TERM_PATTERN.matcher(text).results().map(MatchResult::group).toList();
  }
}
