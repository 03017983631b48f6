package org.failoverdashboard.history.internal.audit;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.jspecify.annotations.Nullable;

/** Appends the conditions of an audit search to a SQL statement. */
record AuditConditions(SqlStatementBuilder sql, AuditQuery query, @Nullable AuditCursor before) {
  /** As the indexes of V80, V118 and V571 have it, word for word. */
  static final String AUDITED_CONDITION = "(actor_kind in ('person', 'key') or stream = 'access')";

  /** What {@code audit_words} of V80 takes words from. */
  static final String SEARCH_TEXT_SQL =
      "lower(type || ' ' || actor_name || ' ' || stream || ' ' || reason || ' ' || payload::text)";

  /** As the index of V118 has it, word for word. */
  private static final String MONTH_WORDS_SQL =
      "audit_words_of_month(at, type, actor_name, stream, reason, payload)";

  /** Of one event: no index holds it. */
  private static final String WORDS_SQL = "audit_words(type, actor_name, stream, reason, payload)";

  private static final String SEARCH_QUERY_SQL = "to_tsquery('simple', ?)";

  /** A name, as {@code audit_words} of V80 cuts it into words. */
  private static final String ACTOR_QUERY_SQL =
      "plainto_tsquery('simple', translate(?, '{}[]\":,._/\\-+@=&?#<>', '                    '))";

  private static final Pattern ASCII_WORD_PATTERN = Pattern.compile("[a-z0-9]+");

  /** What the order of time and the actors' index answer. */
  void addScopeAndActor() {
    addScopeFilter();
    if (query.actor() != null) {
      sql.add(" and lower(actor_name) = lower(?)", query.actor());
    }
  }

  private void addScopeFilter() {
    sql.add(AUDITED_CONDITION);
    Set<String> clusterNames = query.clusters();
    if (clusterNames != null) {
      sql.add(" and stream = any(?::text[])", (Object) streamNames(clusterNames));
    }
    addTimeRange();
  }

  void addTimeRange() {
    if (query.from() != null) {
      sql.add(" and at >= ?", query.from());
    }
    if (query.to() != null) {
      sql.add(" and at < ?", query.to());
    }
    if (before != null) {
      sql.add(" and (at, position) < (?, ?)", before.at(), before.position());
    }
  }

  /**
   * Filters with the word index, within the month that the statement calls {@code month}. The
   * actor's name is indexed with the words of an event, so one index covers both. PostgreSQL's own
   * plan would parse all of the actor's events into words, which takes seconds.
   *
   * @param rareWords the words to look up in the index
   */
  void addWordIndexFilter(List<String> rareWords) {
    addScopeFilter();
    sql.add(
        " and " + MONTH_WORDS_SQL + " @@ audit_query(month, " + SEARCH_QUERY_SQL,
        toPrefixQuery(rareWords));
    String actor = query.actor();
    if (actor == null) {
      sql.add(")");
    } else {
      sql.add(" && " + ACTOR_QUERY_SQL + ") and lower(actor_name) || '' = lower(?)", actor, actor);
    }
    if (rareWords.size() == query.words().size()) {
      addObjectFilter();
    } else {
      addContentFilter();
    }
  }

  /**
   * Filters each event by words and object, without the index. A substring test comes first,
   * because parsing the text into words takes ten times as long. It is limited to ASCII words,
   * because other letters can have several lowercase forms.
   */
  void addContentFilter() {
    query.words().stream()
        .filter(word -> ASCII_WORD_PATTERN.matcher(word).matches())
        .forEach(word -> sql.add(" and strpos(" + SEARCH_TEXT_SQL + ", ?) > 0", word));
    if (!query.words().isEmpty()) {
      sql.add(" and " + WORDS_SQL + " @@ " + SEARCH_QUERY_SQL, toPrefixQuery(query.words()));
    }
    addObjectFilter();
  }

  /** The names of regions, clusters, nodes and channels are stored in lower case. */
  void addObjectFilter() {
    String object = query.object();
    if (object != null) {
      sql.add(
          " and audit_objects(stream, payload) && array[?::text, ?::text]",
          object,
          object.toLowerCase(Locale.ROOT));
    }
  }

  private static String toPrefixQuery(List<String> words) {
    return words.stream().map(AuditConditions::anySpelling).collect(Collectors.joining(" & "));
  }

  /**
   * A database with the C locale folds only ASCII letters, so its index keeps other capitals. Such
   * a word is looked up in lower case, with an initial capital, and in capitals.
   */
  private static String anySpelling(String word) {
    if (ASCII_WORD_PATTERN.matcher(word).matches()) {
      return word + ":*";
    }
    int second = word.offsetByCodePoints(0, 1);
    String capitalized =
        word.substring(0, second).toUpperCase(Locale.ROOT) + word.substring(second);
    return Stream.of(word, capitalized, word.toUpperCase(Locale.ROOT))
        .distinct()
        .map(spelling -> spelling + ":*")
        .collect(Collectors.joining(" | ", "(", ")"));
  }

  private static String[] streamNames(Set<String> clusters) {
    return clusters.stream().map(DomainEvent::clusterStream).toArray(String[]::new);
  }
}
