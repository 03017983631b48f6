package org.failoverdashboard.history.internal.retention;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.domain.events.HashChain.Link;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.past.InventoryProjection;
import org.failoverdashboard.history.domain.past.RetentionSnapshot;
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
  public static final int EVENTS_AT_ONCE = 5_000;

  /** Of a backlog the rest goes the next time. */
  private static final int TURNS = 20;

  private record Gone(Instant before, List<PurgedEvents> retired) {}

  private final DataSource control;
  private final StateReader stateReader;
  private final Actor by;
  private final IdGenerator idGenerator;
  private final Time time;

  /**
   * @param observer who asks
   */
  @Inject
  public EventRetention(
      DataSource control,
      @Setting.Value(Setting.INSTANCE) String observer,
      IdGenerator idGenerator,
      Time time) {
    this.control = control;
    this.stateReader = new StateReader(control);
    this.by = Actor.observer(observer);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** How many events went. */
  public long purge() throws SQLException {
    long events = 0;
    for (int turn = 0; turn < TURNS; turn++) {
      long went = retireSome();
      if (went == 0) {
        break;
      }
      events += went;
    }
    if (events > 0) {
      LOG.log(Level.INFO, "Retention deleted {0} expired events", events);
    }
    return events;
  }

  private long retireSome() throws SQLException {
    return Transactions.call(
        control,
        connection -> {
          Gone gone = ask(connection);
          if (!gone.retired().isEmpty()) {
            EventAppender.appendTo(connection, toEvents(gone));
          }
          return gone.retired().stream().mapToLong(PurgedEvents::events).sum();
        });
  }

  private List<DomainEvent> toEvents(Gone gone) throws SQLException {
    List<DomainEvent> told = new ArrayList<>();
    for (PurgedEvents retired : gone.retired()) {
      // By another connection, which sees what this transaction deleted until it is committed.
      stateReader
          .after(retired.stream(), retired.end().version())
          .ifPresent(kept -> told.add(kept.toEvent(idGenerator.next(), time.now(), by)));
    }
    told.add(
        PurgedEvents.toEvent(idGenerator.next(), time.now(), by, gone.before(), gone.retired()));
    return told;
  }

  private static Gone ask(Connection connection) throws SQLException {
    Instant before = Instant.MIN;
    List<PurgedEvents> retired = new ArrayList<>();
    try (PreparedStatement statement =
        connection.prepareStatement("select * from retire_events(?)")) {
      statement.setInt(1, EVENTS_AT_ONCE);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          before = rows.getObject("before", OffsetDateTime.class).toInstant();
          retired.add(
              new PurgedEvents(
                  rows.getString("stream"),
                  new Link(
                      rows.getLong("version"), HexFormat.of().formatHex(rows.getBytes("hash"))),
                  rows.getLong("events")));
        }
      }
    }
    return new Gone(before, retired);
  }

  /** Reads what a region or a cluster was by some version of its stream. */
  private static final class StateReader {
    private static final String CHANGES =
        EventReader.SELECT
            + "where stream = ? and version <= ? and type = any (?::text[]) order by version";

    private static final String KEPT =
        EventReader.SELECT
            + "where type = ? and payload->>'stream' = ? order by position desc limit 1";

    private final EventReader reader;

    StateReader(DataSource control) {
      this.reader = new EventReader(control);
    }

    /** Empty when no event up to that version, of those that are there, changed anything. */
    Optional<RetentionSnapshot> after(String stream, long version) throws SQLException {
      String[] types = InventoryProjection.types().toArray(String[]::new);
      List<StoredEvent> changes = reader.read(CHANGES, stream, version, types);
      if (changes.isEmpty()) {
        return Optional.empty();
      }
      Map<String, Object> state = kept(stream);
      for (StoredEvent change : changes) {
        state = InventoryProjection.after(state, change.content().toDomainEvent());
      }
      return Optional.of(new RetentionSnapshot(stream, state));
    }

    private @Nullable Map<String, Object> kept(String stream) throws SQLException {
      return reader.read(KEPT, RetentionSnapshot.TYPE, stream).stream()
          .flatMap(event -> RetentionSnapshot.of(event.content().toDomainEvent()).stream())
          .map(RetentionSnapshot::state)
          .findFirst()
          .orElse(null);
    }
  }
}
