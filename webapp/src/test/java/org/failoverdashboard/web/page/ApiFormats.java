package org.failoverdashboard.web.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the formats of the REST API in the text that a page shows. */
final class ApiFormats {
  private static final int CONTEXT_LENGTH = 40;
  private static final Pattern JSON = Pattern.compile("[{,]\\s*\"[\\w-]+\"\\s*:");
  private static final Pattern HTTP_VERB = Pattern.compile("\\b(GET|POST|PUT|PATCH|DELETE)\\b");

  /** The second form is the server's text for a time that was not converted to the user's zone. */
  private static final Pattern TIMESTAMP =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d(T\\d\\d:\\d\\d| [\\d:]{8}\\.\\d{3} UTC)");

  /** Returns all visible text, and the part of it that is not marked as code. */
  private static final String TEXT_SCRIPT =
      """
      () => {
        for (const details of document.querySelectorAll("details")) details.open = true;
        const [all, prose] = [[], []];
        const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
        while (walker.nextNode()) {
          const { parentElement: parent, data } = walker.currentNode;
          if (parent.closest("textarea, noscript") || !(parent.closest("select") ?? parent).checkVisibility()) continue;
          all.push(data);
          if (!parent.closest("code, pre")) prose.push(data);
        }
        return [all, prose].map((texts) => texts.join(" ").replace(/\\s+/g, " "));
      }
      """;

  private final Map<String, Pattern> proseRules;

  /**
   * @param openApi the source of field names and constants; PostgreSQL's names are allowed
   * @param alertKinds the endings of alert keys
   */
  ApiFormats(JsonNode openApi, Collection<String> alertKinds) {
    Set<String> names = new TreeSet<>();
    openApi.findValues("properties").forEach(it -> it.fieldNames().forEachRemaining(names::add));
    openApi.findValues("parameters").forEach(it -> names.addAll(it.findValuesAsText("name")));
    openApi.findValues("enum").forEach(it -> it.forEach(value -> names.add(value.asText())));
    names.removeIf(name -> !name.contains("_"));
    if (names.isEmpty() || alertKinds.isEmpty()) {
      throw new IllegalArgumentException("There are no field names or alert kinds to look for");
    }
    proseRules =
        Map.of(
            "HTTP verb",
            HTTP_VERB,
            "timestamp",
            TIMESTAMP,
            "field name",
            Pattern.compile("\\b" + anyOf(names) + "\\b"),
            "alert key",
            Pattern.compile("\\w/" + anyOf(alertKinds) + "(?![\\w-])"));
  }

  /** Returns each finding with the text around it. */
  List<String> findIn(Page page) {
    List<?> texts = (List<?>) page.evaluate(TEXT_SCRIPT);
    List<String> findings = new ArrayList<>(find("JSON", JSON, (String) texts.getFirst(), 1));
    proseRules.forEach(
        (kind, rule) -> findings.addAll(find(kind, rule, (String) texts.getLast(), 10)));
    return findings;
  }

  private static List<String> find(String kind, Pattern rule, String text, int limit) {
    return rule.matcher(text)
        .results()
        .limit(limit)
        .map(match ->
            kind
                + ": "
                + text.substring(
                    Math.max(0, match.start() - CONTEXT_LENGTH),
                    Math.min(text.length(), match.end() + CONTEXT_LENGTH)))
        .toList();
  }

  private static String anyOf(Collection<String> words) {
    return words.stream().map(Pattern::quote).collect(Collectors.joining("|", "(?:", ")"));
  }
}
