package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.HashChain;
import org.failoverdashboard.history.domain.events.HashChain.Link;
import org.failoverdashboard.regions.api.errors.StaleVersionException;

/**
 * Appends to the {@code event} table.
 *
 * <p>A lock serializes appends across all instances, so versions have no gaps, chains do not fork,
 * and positions become visible in order. Existing event IDs are skipped, so a batch can be retried
 * when its outcome is unknown.
 */
@SingletonBean
public final class EventAppender {
  /** An arbitrary unique lock key: "history" in ASCII. */
  private static final long APPEND_LOCK_KEY = 0x686973746f7279L;

  private static final String INSERT_EVENT_SQL =
      """
      insert into event (id, stream, version, type, schema_version, at, actor_kind, actor_name,
                         incident, cause, correlation, reason, payload, hash)
      values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?::jsonb, ?)\
      """;

  /** Falls back to the anchor if retention deleted all events of a stream. */
  private static final String LAST_LINKS_SQL =
      """
      select wanted.stream, coalesce(last.version, anchor.version) as version,
             coalesce(last.hash, anchor.hash) as hash
        from unnest(?) wanted (stream)
        left join lateral (select version, hash from event
                            where event.stream = wanted.stream
                            order by version desc limit 1) last on true
        left join event_anchor anchor on anchor.stream = wanted.stream
       where coalesce(last.version, anchor.version) is not null\
      """;

  private final DataSource controlDatabase;

  @Inject
  public EventAppender(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  /** Appends all of them, in their order, or none. */
  public void append(List<EventContent> events) throws SQLException {
    Transactions.run(controlDatabase, connection -> append(connection, events));
  }

  /** Appends the events together with the merges of incidents that they cause. */
  void append(List<EventContent> events, IncidentMerger merger) throws SQLException {
    Transactions.run(
        controlDatabase,
        connection -> {
          append(connection, events);
          List<EventContent> merges = merger.mergesAfter(connection, events);
          if (!merges.isEmpty()) {
            insert(connection, merges);
          }
        });
  }

  /** Returns the stream version to pass to {@link #append(DomainEvent, long)}. */
  public long version(String stream) throws SQLException {
    return Transactions.call(controlDatabase, connection -> currentVersion(connection, stream));
  }

  /**
   * Appends an event that is right only if nothing else happened to its stream meanwhile.
   *
   * @param expectedVersion the stream's version when it was looked at
   * @throws StaleVersionException when something else was appended since; then this one is not
   */
  public void append(DomainEvent event, long expectedVersion) throws SQLException {
    Transactions.run(
        controlDatabase,
        connection -> {
          lock(connection);
          long now = currentVersion(connection, event.stream());
          if (now != expectedVersion) {
            throw new StaleVersionException(
                "The history of " + event.stream(), expectedVersion, now);
          }
          appendTo(connection, List.of(event));
        });
  }

  private static long currentVersion(Connection connection, String stream) throws SQLException {
    return readLastLinks(connection, Set.of(stream))
        .getOrDefault(stream, HashChain.START)
        .version();
  }

  /** Appends events in the transaction of the change that they describe. */
  public static void appendTo(Connection connection, List<DomainEvent> events) throws SQLException {
    append(
        connection, events.stream().map(CurrentRequest::correlate).map(EventContent::of).toList());
  }

  /** Appends them as a part of the connection's transaction. */
  public static void append(Connection connection, List<EventContent> events) throws SQLException {
    lock(connection);
    insert(connection, findUnstored(connection, events));
  }

  /**
   * Takes the append lock. If an instance freezes while it holds the lock, the server ends its
   * transaction so that the others can continue (PostgreSQL manual,
   * idle_in_transaction_session_timeout).
   */
  static void lock(Connection connection) throws SQLException {
    Sql.call(
        connection,
        "select set_config('idle_in_transaction_session_timeout', '5s', true),"
            + " pg_advisory_xact_lock(?)",
        APPEND_LOCK_KEY);
  }

  private static List<EventContent> findUnstored(Connection connection, List<EventContent> events)
      throws SQLException {
    Array ids = connection.createArrayOf("uuid", events.stream().map(EventContent::id).toArray());
    String sql = "select id from event where id = any (?)";
    Set<UUID> storedIds =
        new HashSet<>(Sql.list(connection, sql, row -> row.getObject(1, UUID.class), ids));
    return events.stream().filter(event -> storedIds.add(event.id())).toList();
  }

  private static void insert(Connection connection, List<EventContent> events) throws SQLException {
    Map<String, Link> lastLinks =
        readLastLinks(
            connection, events.stream().map(EventContent::stream).collect(Collectors.toSet()));
    try (PreparedStatement statement = connection.prepareStatement(INSERT_EVENT_SQL)) {
      for (EventContent event : events) {
        Link link = lastLinks.getOrDefault(event.stream(), HashChain.START).next(event);
        lastLinks.put(event.stream(), link);
        Sql.bind(
            statement,
            event.id(),
            event.stream(),
            link.version(),
            event.type(),
            event.schemaVersion(),
            event.at(),
            event.actor().kind(),
            event.actor().name(),
            event.incident(),
            event.cause(),
            event.correlation(),
            event.reason(),
            event.payload(),
            HexFormat.of().parseHex(link.hash()));
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }

  private static Map<String, Link> readLastLinks(Connection connection, Set<String> streams)
      throws SQLException {
    Map<String, Link> lastLinks = new HashMap<>();
    Sql.each(
        connection,
        LAST_LINKS_SQL,
        row -> lastLinks.put(row.getString("stream"), EventReader.link(row)),
        connection.createArrayOf("text", streams.toArray()));
    return lastLinks;
  }
}
