package org.failoverdashboard.history.internal.retention;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.playback.InventoryProjection;
import org.failoverdashboard.history.domain.playback.RetentionSnapshot;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventReader;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired events. A database function selects them and serializes the calls of all
 * instances.
 *
 * <p>The deletion, the new chain anchors, the inventory snapshots and the retention events are one
 * transaction.
 */
@SingletonBean
public final class EventRetention {
  private static final Logger LOG = System.getLogger(EventRetention.class.getName());

  /** Less than a second, so that no timeout of a connection cuts it off. */
  public static final int BATCH_SIZE = 5_000;

  /** Of a backlog the rest goes the next time. */
  private static final int MAX_BATCHES = 20;

  private static final String INVENTORY_CHANGES_SQL =
      EventReader.SELECT_SQL
          + "where stream = ? and version <= ? and type = any (?::text[]) order by version";

  private static final String LAST_SNAPSHOT_SQL =
      EventReader.SELECT_SQL
          + "where type = ? and payload->>'stream' = ? order by position desc limit 1";

  private record ExpiredStream(Instant before, PurgedEvents events) {}

  private final DataSource controlDatabase;
  private final EventReader reader;
  private final Actor actor;
  private final IdGenerator idGenerator;
  private final Time time;

  /**
   * @param instanceName who asks
   */
  @Inject
  public EventRetention(
      DataSource controlDatabase,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      IdGenerator idGenerator,
      Time time) {
    this.controlDatabase = controlDatabase;
    this.reader = new EventReader(controlDatabase);
    this.actor = Actor.instance(instanceName);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** How many events went. */
  public long purge() throws SQLException {
    long totalPurged = 0;
    for (int batchIndex = 0; batchIndex < MAX_BATCHES; batchIndex++) {
      long purgedCount = Transactions.call(controlDatabase, this::purgeBatch);
      if (purgedCount == 0) {
        break;
      }
      totalPurged += purgedCount;
    }
    if (totalPurged > 0) {
      LOG.log(Level.INFO, "Retention deleted {0} expired events", totalPurged);
    }
    return totalPurged;
  }

  private long purgeBatch(Connection connection) throws SQLException {
    String sql = "select * from retire_events(?)";
    List<ExpiredStream> expired =
        Sql.list(connection, sql, EventRetention::toExpiredStream, BATCH_SIZE);
    List<PurgedEvents> purgedStreams = expired.stream().map(ExpiredStream::events).toList();
    if (!purgedStreams.isEmpty()) {
      EventAppender.appendTo(connection, toEvents(expired.getLast().before(), purgedStreams));
    }
    return purgedStreams.stream().mapToLong(PurgedEvents::events).sum();
  }

  private List<DomainEvent> toEvents(Instant before, List<PurgedEvents> purgedStreams)
      throws SQLException {
    List<DomainEvent> events = new ArrayList<>();
    for (PurgedEvents purged : purgedStreams) {
      // By another connection, which sees what this transaction deleted until it is committed.
      snapshotAt(purged.stream(), purged.end().version())
          .ifPresent(
              snapshot -> events.add(snapshot.toEvent(idGenerator.next(), time.now(), actor)));
    }
    events.add(PurgedEvents.toEvent(idGenerator.next(), time.now(), actor, before, purgedStreams));
    return events;
  }

  private static ExpiredStream toExpiredStream(ResultSet row) throws SQLException {
    return new ExpiredStream(
        Sql.instant(row, "before"),
        new PurgedEvents(row.getString("stream"), EventReader.link(row), row.getLong("events")));
  }

  /** Empty when no event up to that version, of those that are there, changed anything. */
  private Optional<RetentionSnapshot> snapshotAt(String stream, long version) throws SQLException {
    String[] eventTypes = InventoryProjection.types().toArray(String[]::new);
    List<StoredEvent> changes = reader.read(INVENTORY_CHANGES_SQL, stream, version, eventTypes);
    if (changes.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Object> snapshotState = lastSnapshotState(stream);
    for (StoredEvent change : changes) {
      snapshotState = InventoryProjection.after(snapshotState, change.content().toDomainEvent());
    }
    return Optional.of(new RetentionSnapshot(stream, snapshotState));
  }

  private @Nullable Map<String, Object> lastSnapshotState(String stream) throws SQLException {
    return reader.read(LAST_SNAPSHOT_SQL, RetentionSnapshot.TYPE, stream).stream()
        .flatMap(event -> RetentionSnapshot.of(event.content().toDomainEvent()).stream())
        .map(RetentionSnapshot::state)
        .findFirst()
        .orElse(null);
  }
}
