package org.failoverdashboard.history.internal.audit;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.jspecify.annotations.Nullable;

/** Appends the conditions of an audit search to a SQL statement. */
record AuditConditions(SqlStatementBuilder sql, AuditQuery query, @Nullable AuditCursor before) {
  /** As the indexes of V80 and V118 have it, word for word. */
  static final String AUDITED = "(actor_kind in ('person', 'key') or stream = 'access')";

  /** What {@code audit_words} of V80 takes words from. */
  static final String TEXT =
      "lower(type || ' ' || actor_name || ' ' || stream || ' ' || reason || ' ' || payload::text)";

  /** As the index of V118 has it, word for word. */
  private static final String WORDS_OF_MONTH =
      "audit_words_of_month(at, type, actor_name, stream, reason, payload)";

  /** Of one event: no index holds it. */
  private static final String WORDS = "audit_words(type, actor_name, stream, reason, payload)";

  private static final String WANTED = "to_tsquery('simple', ?)";

  /** A name, as {@code audit_words} of V80 cuts it into words. */
  private static final String ACTORS_WORDS =
      "plainto_tsquery('simple', translate(?, '{}[]\":,._/\\-+@=&?#<>', '                    '))";

  private static final Pattern ASCII = Pattern.compile("[a-z0-9]+");

  /** What the order of time and the actors' index answer. */
  void ordered() {
    within();
    if (query.actor() != null) {
      sql.add(" and actor_name = ?", query.actor());
    }
  }

  private void within() {
    sql.add(AUDITED);
    Set<String> clusters = query.clusters();
    if (clusters != null) {
      sql.add(" and stream = any(?::text[])", (Object) streams(clusters));
    }
    when();
  }

  void when() {
    if (query.from() != null) {
      sql.add(" and at >= ?", utc(query.from()));
    }
    if (query.to() != null) {
      sql.add(" and at < ?", utc(query.to()));
    }
    if (before != null) {
      sql.add(" and (at, position) < (?, ?)", utc(before.at()), before.position());
    }
  }

  /**
   * By the index of words, in the month that the statement calls {@code month}. A person's name is
   * among the words of what they did, so one index holds both who and what. Left to itself
   * PostgreSQL takes all that the person ever did apart into words: seconds of it.
   *
   * @param rare the words that the index is asked for
   */
  void worded(List<String> rare) {
    within();
    sql.add(" and " + WORDS_OF_MONTH + " @@ audit_query(month, " + WANTED, wanted(rare));
    String actor = query.actor();
    if (actor == null) {
      sql.add(")");
    } else {
      sql.add(" && " + ACTORS_WORDS + ") and actor_name || '' = ?", actor, actor);
    }
    if (rare.size() == query.words().size()) {
      about();
    } else {
      holding();
    }
  }

  /**
   * Looks at each event for words and object. Words must stand in its text anyhow: to take that
   * apart takes ten times as long, and PostgreSQL asks the cheaper question first. Letters beyond
   * ASCII have more than one lower case.
   */
  void holding() {
    query.words().stream()
        .filter(word -> ASCII.matcher(word).matches())
        .forEach(word -> sql.add(" and strpos(" + TEXT + ", ?) > 0", word));
    if (!query.words().isEmpty()) {
      sql.add(" and " + WORDS + " @@ " + WANTED, wanted(query.words()));
    }
    about();
  }

  void about() {
    if (query.object() != null) {
      sql.add(" and audit_objects(stream, payload) @> array[?::text]", query.object());
    }
  }

  private static String wanted(List<String> words) {
    return words.stream().map(word -> word + ":*").collect(Collectors.joining(" & "));
  }

  private static String[] streams(Set<String> clusters) {
    return clusters.stream().map(DomainEvent::clusterStream).toArray(String[]::new);
  }

  private static Object utc(Instant at) {
    return at.atOffset(ZoneOffset.UTC);
  }
}
