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
  static final int SAMPLE_SIZE = 400;

  /** No more than that are ever looked through. */
  static final int MAX_SCANNED_EVENTS = 2_500;

  /** A word that stands in no more of {@link #SAMPLE_SIZE} events is rare: one of twenty. */
  static final int RARE_WORD_THRESHOLD = SAMPLE_SIZE / 20;

  /**
   * Matches before they are put into order: for the newest alone PostgreSQL would read event after
   * event rather than an index.
   */
  private static final String CANDIDATES_CTE =
      "with gathered as materialized (select at, position from event where ";

  private static final String NEWEST_FIRST_SQL = " order by at desc, position desc";

  private final SqlStatementBuilder sql = new SqlStatementBuilder();
  private final AuditConditions conditions;

  private AuditSql(AuditQuery query, @Nullable AuditCursor before) {
    this.conditions = new AuditConditions(sql, query, before);
  }

  /** Whether there is anything that only the indexes of words and objects find. */
  static boolean isSelective(AuditQuery query) {
    return query.object() != null || !query.words().isEmpty();
  }

  /** What needs no more than the order of time. */
  static SqlStatementBuilder selectByTime(
      AuditQuery query, @Nullable AuditCursor before, int limit) {
    AuditSql builder = new AuditSql(query, before);
    builder.sql.add(EventReader.SELECT_SQL + "where ");
    builder.conditions.addScopeAndActor();
    return builder.addOrderAndLimit(limit);
  }

  /**
   * How many of the newest events probably hold the matches that are wanted.
   *
   * @param matchCount among {@link #SAMPLE_SIZE} of them
   */
  static int estimateScanSize(int matchCount, int limit) {
    return matchCount == 0 ? Integer.MAX_VALUE : SAMPLE_SIZE * limit / matchCount * 5 / 4;
  }

  /**
   * The matches among the newest events.
   *
   * @param scanSize so many events
   */
  static SqlStatementBuilder selectRecentMatches(
      AuditQuery query, @Nullable AuditCursor before, int limit, int scanSize) {
    AuditSql builder = new AuditSql(query, before);
    builder.addRecentCte("*", scanSize);
    builder.sql.add(EventReader.SELECT_SQL.replace("from event", "from recent")).add("where true");
    builder.conditions.addContentFilter();
    return builder.addOrderAndLimit(limit);
  }

  /**
   * How many of the newest {@link #SAMPLE_SIZE} events hold each word, in the order of the words.
   */
  static SqlStatementBuilder selectWordCounts(AuditQuery query, @Nullable AuditCursor before) {
    AuditSql builder = new AuditSql(query, before);
    builder.addRecentCte(AuditConditions.SEARCH_TEXT_SQL + " as text", SAMPLE_SIZE);
    String separator = "select ";
    for (String word : query.words()) {
      builder.sql.add(separator + "count(*) filter (where strpos(text, ?) > 0)", word);
      separator = ", ";
    }
    return builder.sql.add(" from recent");
  }

  /**
   * The newest matches by the index.
   *
   * @param rareWords the words that the index is asked for: it gathers all events that hold a
   *     common one
   * @param limit null for all matches
   */
  static SqlStatementBuilder selectByIndex(
      AuditQuery query,
      @Nullable AuditCursor before,
      List<String> rareWords,
      @Nullable Integer limit) {
    AuditSql builder = new AuditSql(query, before);
    builder.sql.add("with matched as materialized (");
    if (query.words().isEmpty()) {
      builder.addObjectSearch(limit);
    } else {
      builder.addWordSearch(rareWords, limit);
    }
    return builder
        .sql
        .add(") ")
        .add(EventReader.SELECT_SQL)
        .add("where position in (select position from matched)")
        .add(NEWEST_FIRST_SQL);
  }

  private void addRecentCte(String columns, int scanSize) {
    sql.add("with recent as materialized (select " + columns + " from event where ");
    conditions.addScopeAndActor();
    addOrderAndLimit(scanSize).add(") ");
  }

  private void addObjectSearch(@Nullable Integer limit) {
    sql.add(CANDIDATES_CTE);
    conditions.addScopeAndActor();
    conditions.addObjectFilter();
    addNewestCandidates(limit);
  }

  /** PostgreSQL asks for one month after another, and for no more once it has enough. */
  private void addWordSearch(List<String> rareWords, @Nullable Integer limit) {
    sql.add("select found.at, found.position from generate_series(");
    addMonthBound("max");
    sql.add(", ");
    addMonthBound("min");
    sql.add(", -1) month cross join lateral (" + CANDIDATES_CTE);
    conditions.addWordIndexFilter(rareWords);
    addNewestCandidates(limit);
    sql.add(") found").limit(limit);
  }

  private void addMonthBound(String end) {
    sql.add(
        "(select audit_month("
            + end
            + "(at)) from event where "
            + AuditConditions.AUDITED_CONDITION);
    conditions.addTimeRange();
    sql.add(")");
  }

  private void addNewestCandidates(@Nullable Integer limit) {
    sql.add(") select at, position from gathered");
    addOrderAndLimit(limit);
  }

  private SqlStatementBuilder addOrderAndLimit(@Nullable Integer limit) {
    return sql.add(NEWEST_FIRST_SQL).limit(limit);
  }
}
