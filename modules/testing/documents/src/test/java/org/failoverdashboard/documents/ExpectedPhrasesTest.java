package org.failoverdashboard.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.documents.DocumentsTest.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Most integration tests do not run in CI, so a reworded message would break them unnoticed. */
final class ExpectedPhrasesTest {
  private static final String SOURCE_FILE =
      "(?!.*/target/).*(?<!Test|test)\\.(java|js|xhtml|sh|sql)";
  private static final String STRING = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"";
  private static final Pattern JAVA_TOKEN =
      Pattern.compile(
          "(?s)//[^\\n]*|/\\*.*?\\*/|'\\\\?.'|\"\"\".*?\"\"\"|\\b\\w++\\(|[()]|"
              + "%s(?:\\s*\\+\\s*%1$s)*".formatted(STRING));
  private static final String ASSERTION =
      "(contains|doesNot|has[A-Z]|isEqualTo|startsWith|endsWith|matches|getByText).*";
  private static final Pattern WORDS = Pattern.compile("(?<![\\w%\\\\$])[a-z]+(?: [a-z]+)*\\b");

  private final Set<String> written = new HashSet<>();
  private final Map<String, Path> expected = new HashMap<>();

  @Test
  void integrationTestsExpectShortPhrasesThatStillExist() throws IOException {
    for (String directory : List.of("modules", "webapp/src", "db-migrations/src", "scripts")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
        for (Path file : files.filter(it -> it.toString().matches(SOURCE_FILE)).toList()) {
          read(file);
        }
      }
    }
    String text = "| " + String.join(" | ", written) + " |";

    assertThat(expected.size()).isGreaterThan(100);
    assertThat(expected.entrySet())
        .filteredOn(it -> it.getKey().split(" ").length > 6)
        .as("Expect at most six words in a row, and check the sentence in a unit test.")
        .isEmpty();
    assertThat(expected.entrySet())
        .filteredOn(it -> it.getKey().split(" ").length > 3 && !occurs(it.getKey(), text, 3))
        .as("Neither the product nor a test's input contains these phrases.")
        .isEmpty();
  }

  /** A message may be joined from several strings, such as a template and a name. */
  private static boolean occurs(String phrase, String text, int strings) {
    return text.contains(" " + phrase + " ")
        || (strings > 1
            && IntStream.range(2, phrase.length())
                .filter(i -> phrase.charAt(i) == ' ')
                .filter(i -> text.contains(" " + phrase.substring(0, i) + " |"))
                .anyMatch(i -> occurs("|" + phrase.substring(i), text, strings - 1)));
  }

  private void read(Path file) throws IOException {
    String source = Files.readString(file);
    if (!file.toString().endsWith(".java")) {
      written.addAll(phrases(source));
      return;
    }
    boolean integrationTest = file.toString().endsWith("IT.java");
    List<String> openCalls = new ArrayList<>(List.of(""));
    for (String token : JAVA_TOKEN.matcher(source).results().map(MatchResult::group).toList()) {
      if (token.startsWith("\"") && integrationTest && openCalls.getLast().matches(ASSERTION)) {
        phrases(token).forEach(phrase -> expected.put(phrase, file.getFileName()));
      } else if (token.startsWith("\"")) {
        written.addAll(phrases(token));
      } else if (token.matches("\\w*\\(")) {
        openCalls.add(token);
      } else if (token.equals(")")) {
        openCalls.removeLast();
      }
    }
  }

  /** Returns the runs of words between punctuation, numbers and placeholders. */
  private static List<String> phrases(String text) {
    String joined = text.toLowerCase(Locale.ROOT).replaceAll("\"\\s*\\+\\s*\"|\\\\\n", "");
    return WORDS.matcher(joined.replaceAll("\\s+", " ")).results().map(it -> it.group()).toList();
  }
}
