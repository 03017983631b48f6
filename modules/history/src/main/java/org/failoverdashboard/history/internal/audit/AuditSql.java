package org.failoverdashboard.history.internal.audit;

import java.util.List;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.internal.events.EventReader;
import org.jspecify.annotations.Nullable;

/**
 * Builds the SQL statements for audit searches.
 *
 * <p>PostgreSQL estimates word frequency poorly and may scan or collect a million events for one
 * page. A search therefore scans the newest events first and uses the word and object indexes only
 * for rare terms. The word index is queried month by month, to limit the matches of a common
 * prefix.
 */
final class AuditSql {
  /** So many of the newest events are looked through one by one: 2 ms, or 20 where all hold it. */
  static final int FEW = 400;

  /** No more than that are ever looked through. */
  static final int MANY = 2_500;

  /** A word that stands in no more of {@link #FEW} events is rare: one of twenty. */
  static final int RARE = FEW / 20;

  /**
   * Matches before they are put into order: for the newest alone PostgreSQL would read event after
   * event rather than an index.
   */
  private static final String GATHERED =
      "with gathered as materialized (select at, position from event where ";

  private static final String NEWEST_FIRST = " order by at desc, position desc";

  private final SqlStatementBuilder sql = new SqlStatementBuilder();
  private final AuditConditions filter;

  private AuditSql(AuditQuery query, @Nullable AuditCursor before) {
    this.filter = new AuditConditions(sql, query, before);
  }

  /** Whether there is anything that only the indexes of words and objects find. */
  static boolean isSelective(AuditQuery query) {
    return query.object() != null || !query.words().isEmpty();
  }

  /** What needs no more than the order of time. */
  static SqlStatementBuilder plain(AuditQuery query, @Nullable AuditCursor before, int limit) {
    AuditSql made = new AuditSql(query, before);
    made.sql.add(EventReader.SELECT + "where ");
    made.filter.ordered();
    return made.newest(limit);
  }

  /**
   * How many of the newest events probably hold the matches that are wanted.
   *
   * @param found among {@link #FEW} of them
   */
  static int enough(int found, int wanted) {
    return found == 0 ? Integer.MAX_VALUE : FEW * wanted / found * 5 / 4;
  }

  /**
   * The matches among the newest events.
   *
   * @param among so many events
   */
  static SqlStatementBuilder recent(
      AuditQuery query, @Nullable AuditCursor before, int limit, int among) {
    AuditSql made = new AuditSql(query, before);
    made.newestOnes("*", among);
    made.sql.add(EventReader.SELECT.replace("from event", "from recent")).add("where true");
    made.filter.holding();
    return made.newest(limit);
  }

  /** How many of the newest {@link #FEW} events hold each word, in the order of the words. */
  static SqlStatementBuilder counts(AuditQuery query, @Nullable AuditCursor before) {
    AuditSql made = new AuditSql(query, before);
    made.newestOnes(AuditConditions.TEXT + " as text", FEW);
    String separator = "select ";
    for (String word : query.words()) {
      made.sql.add(separator + "count(*) filter (where strpos(text, ?) > 0)", word);
      separator = ", ";
    }
    return made.sql.add(" from recent");
  }

  /**
   * The newest matches by the index.
   *
   * @param rare the words that the index is asked for: it gathers all events that hold a common one
   * @param limit null for all matches
   */
  static SqlStatementBuilder indexed(
      AuditQuery query, @Nullable AuditCursor before, List<String> rare, @Nullable Integer limit) {
    AuditSql made = new AuditSql(query, before);
    made.sql.add("with matched as materialized (");
    if (query.words().isEmpty()) {
      made.about(limit);
    } else {
      made.worded(rare, limit);
    }
    return made.sql
        .add(") ")
        .add(EventReader.SELECT)
        .add("where position in (select position from matched)")
        .add(NEWEST_FIRST);
  }

  private void newestOnes(String what, int among) {
    sql.add("with recent as materialized (select " + what + " from event where ");
    filter.ordered();
    newest(among).add(") ");
  }

  private void about(@Nullable Integer limit) {
    sql.add(GATHERED);
    filter.ordered();
    filter.about();
    newestGathered(limit);
  }

  /** PostgreSQL asks for one month after another, and for no more once it has enough. */
  private void worded(List<String> rare, @Nullable Integer limit) {
    sql.add("select found.at, found.position from generate_series(");
    monthOf("max");
    sql.add(", ");
    monthOf("min");
    sql.add(", -1) month cross join lateral (" + GATHERED);
    filter.worded(rare);
    newestGathered(limit);
    sql.add(") found").limit(limit);
  }

  private void monthOf(String end) {
    sql.add("(select audit_month(" + end + "(at)) from event where " + AuditConditions.AUDITED);
    filter.when();
    sql.add(")");
  }

  private void newestGathered(@Nullable Integer limit) {
    sql.add(") select at, position from gathered");
    newest(limit);
  }

  private SqlStatementBuilder newest(@Nullable Integer limit) {
    return sql.add(NEWEST_FIRST).limit(limit);
  }
}
