package org.failoverdashboard.history.api.audit;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Search criteria for the audit log. All non-null criteria must match.
 *
 * @param actor the name of a user or an API key
 * @param object the affected object, such as {@code cluster:orders}, {@code orders} or {@code
 *     orders/orders-us-east-1}
 * @param from inclusive
 * @param to exclusive
 * @param words lower-case alphanumeric word prefixes that must all occur in the event
 */
public record AuditQuery(
    @Nullable String actor,
    @Nullable String object,
    @Nullable Instant from,
    @Nullable Instant to,
    @Nullable Set<String> clusters,
    List<String> words) {
  public static final AuditQuery ALL = new AuditQuery(null, null, null, null, List.of());

  public AuditQuery {
    words = List.copyOf(words);
  }

  /** Creates a query over all clusters. */
  public AuditQuery(
      @Nullable String actor,
      @Nullable String objectName,
      @Nullable Instant from,
      @Nullable Instant to,
      List<String> searchTerms) {
    this(actor, objectName, from, to, null, searchTerms);
  }

  /** This query, narrowed to these clusters. */
  public AuditQuery of(Set<String> clusterNames) {
    return new AuditQuery(actor, object, from, to, Set.copyOf(clusterNames), words);
  }

  /** Splits search text into lower-case alphanumeric words. */
  public static List<String> words(String text) {
    return Stream.of(text.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+", -1))
        .filter(term -> !term.isEmpty())
        .toList();
  }
}
