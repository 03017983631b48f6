package org.failoverdashboard.failover.internal.archive;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.ArchiveGapRules;
import org.failoverdashboard.core.archive.ArchivePosition;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.WalFileNames;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.ArchiveGapService;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Stores each cluster's archive position and gaps, in one transaction with their events. */
@SingletonBean
public final class ArchiveGapStore implements ArchiveGapService {
  /** A lock on the cluster's row could delay a failover. */
  private static final String LOCK_SQL =
      "select pg_advisory_xact_lock(hashtext('archive_gap'), hashtext(?::text))";

  private static final String SAVE_POSITION_SQL =
      """
      insert into archive_position
        (cluster_id, node, system_identifier, timeline, segment, history_pending)
      values (?, ?, ?, ?, ?, ?)
      on conflict (cluster_id) do update
      set node = excluded.node, system_identifier = excluded.system_identifier,
        timeline = excluded.timeline, segment = excluded.segment,
        history_pending = excluded.history_pending
      """;

  private static final String DELETE_POSITION_SQL =
      "delete from archive_position where cluster_id = ?";

  private static final String SAVE_GAP_SQL =
      """
      insert into archive_gap (cluster_id, node, system_identifier, timeline, segment,
        history_pending, end_segment, segment_bytes, oldest_retained, method, ordinal)
      values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      """;

  private static final String INCIDENT_SQL =
      """
      select incident_id from failover
      where cluster_id = ? and old_timeline = ? and state <> 'ABANDONED' order by term desc limit 1
      """;

  private final DataSource dataSource;
  private final EventStore events;
  private final EventEmitter emitter;
  private final Actor instanceActor;
  private final Time time;
  private volatile Map<ClusterId, List<ArchiveGap>> cachedGaps = Map.of();
  private volatile Map<ClusterId, ArchivePosition> cachedPositions = Map.of();

  @Inject
  public ArchiveGapStore(
      DataSource dataSource,
      EventStore events,
      EventEmitter emitter,
      @Setting.Value(Setting.INSTANCE) String instance,
      Time time) {
    this.dataSource = dataSource;
    this.events = events;
    this.emitter = emitter;
    this.instanceActor = Actor.instance(instance);
    this.time = time;
  }

  /** Returns the gaps as of the last {@link #refresh}, without blocking. */
  public List<ArchiveGap> gaps(ClusterId cluster) {
    return cachedGaps.getOrDefault(cluster, List.of());
  }

  /** Returns the first segment of each range that the servers should retain, without blocking. */
  public List<Long> unarchivedSegments(ClusterId cluster) {
    return Stream.concat(
            Stream.ofNullable(cachedPositions.get(cluster)),
            gaps(cluster).stream().flatMap(gap -> gap.repairable().stream()).map(ArchiveGap::start))
        .map(ArchivePosition::segment)
        .toList();
  }

  /** Reads the positions first, because a new timeline turns a position into a gap. */
  public void refresh() throws SQLException {
    Map<ClusterId, ArchivePosition> positionsByCluster = new HashMap<>();
    Sql.each(
        dataSource,
        "select * from archive_position",
        row -> positionsByCluster.put(clusterId(row), parsePosition(row)));
    Map<ClusterId, List<ArchiveGap>> gapsByCluster = new HashMap<>();
    Sql.each(
        dataSource,
        "select * from archive_gap order by ordinal",
        row ->
            gapsByCluster
                .computeIfAbsent(clusterId(row), _ -> new ArrayList<>())
                .add(parseGap(row)));
    cachedGaps = gapsByCluster;
    cachedPositions = positionsByCluster;
  }

  /** Returns the positions as of the last {@link #refresh}. */
  Map<ClusterId, ArchivePosition> positions() {
    return cachedPositions;
  }

  void deletePosition(ClusterId cluster) throws SQLException {
    Sql.update(dataSource, DELETE_POSITION_SQL, cluster.value());
  }

  ArchiveGapRules.Result update(Cluster cluster, ArchiveGapRules rules) throws SQLException {
    Update update = Transactions.call(dataSource, connection -> update(connection, cluster, rules));
    update.events().forEach(emitter::publish);
    return update.result();
  }

  private record Update(ArchiveGapRules.Result result, List<DomainEvent> events) {}

  private Update update(Connection connection, Cluster cluster, ArchiveGapRules rules)
      throws SQLException {
    UUID clusterId = cluster.id().value();
    List<ArchiveGap> storedGaps = lockGaps(connection, clusterId);
    ArchivePosition previousPosition =
        Sql.first(
            connection,
            "select * from archive_position where cluster_id = ?",
            ArchiveGapStore::parsePosition,
            clusterId);
    ArchiveGapRules.Result result = rules.apply(previousPosition, storedGaps);
    if (!Objects.equals(previousPosition, result.position())) {
      savePosition(connection, clusterId, result.position());
    }
    if (!storedGaps.equals(result.open())) {
      saveGaps(connection, clusterId, result.open());
    }
    List<DomainEvent> changeEvents = new ArrayList<>();
    for (ArchiveGap gap : result.found()) {
      String advice =
          gap.unrepairable().isEmpty()
              ? "%s still has this WAL and can archive it"
              : "%s cannot archive all of this WAL, so take a new full backup";
      changeEvents.add(
          recordEvent(
              connection,
              cluster,
              gap,
              "cluster.archive_gap_found",
              instanceActor,
              "the WAL archive may lack "
                  + gap.files()
                  + ". "
                  + advice.formatted(rules.primary().node())));
    }
    for (ArchiveGap gap : result.closed()) {
      changeEvents.add(
          recordEvent(
              connection,
              cluster,
              gap,
              "cluster.archive_gap_closed",
              instanceActor,
              "the WAL archive now has " + gap.files()));
    }
    return new Update(result, changeEvents);
  }

  @Override
  public ActionPreview previewDismissal(Cluster cluster) {
    return ArchiveGap.previewDismissal(gaps(cluster.id()));
  }

  @Override
  public void dismiss(
      Cluster cluster, Actor actor, @Nullable String reason, @Nullable String previewDigest) {
    String validatedReason = ReasonValidator.required(reason);
    try {
      Transactions.call(
              dataSource,
              connection -> dismissGaps(connection, cluster, actor, validatedReason, previewDigest))
          .forEach(emitter::publish);
      refresh();
    } catch (SQLException failure) {
      throw SqlErrors.translate(failure);
    }
  }

  private List<DomainEvent> dismissGaps(
      Connection connection,
      Cluster cluster,
      Actor actor,
      String reason,
      @Nullable String previewDigest)
      throws SQLException {
    List<ArchiveGap> gaps = lockGaps(connection, cluster.id().value());
    PreviewDigest.require(
        previewDigest,
        ArchiveGap.previewDismissal(gaps).previewDigest(),
        "The archive of " + cluster.name());
    List<DomainEvent> changeEvents = new ArrayList<>();
    for (ArchiveGap gap : gaps) {
      changeEvents.add(
          recordEvent(connection, cluster, gap, "cluster.archive_gap_dismissed", actor, reason));
    }
    if (changeEvents.isEmpty()) {
      throw new InventoryConflictException(
          "", "Cluster " + cluster.name() + " has no archive gap to dismiss.");
    }
    saveGaps(connection, cluster.id().value(), List.of());
    return changeEvents;
  }

  private DomainEvent recordEvent(
      Connection connection,
      Cluster cluster,
      ArchiveGap gap,
      String type,
      Actor actor,
      String reason)
      throws SQLException {
    int timeline = gap.start().timeline();
    UUID incidentId =
        Sql.first(
            connection,
            INCIDENT_SQL,
            row -> row.getObject(1, UUID.class),
            cluster.id().value(),
            timeline);
    DomainEvent event =
        new DomainEvent(
            emitter.newId(),
            DomainEvent.clusterStream(cluster.name()),
            type,
            time.now(),
            actor,
            incidentId,
            reason,
            Map.of("timeline", timeline, "files", gap.files()));
    events.append(connection, List.of(event));
    return event;
  }

  private static List<ArchiveGap> lockGaps(Connection connection, UUID cluster)
      throws SQLException {
    Sql.call(connection, LOCK_SQL, cluster);
    return Sql.list(
        connection,
        "select * from archive_gap where cluster_id = ? order by ordinal",
        ArchiveGapStore::parseGap,
        cluster);
  }

  private static void savePosition(
      Connection connection, UUID cluster, @Nullable ArchivePosition position) throws SQLException {
    if (position == null) {
      Sql.update(connection, DELETE_POSITION_SQL, cluster);
    } else {
      Sql.update(
          connection,
          SAVE_POSITION_SQL,
          cluster,
          position.node(),
          position.systemIdentifier(),
          position.timeline(),
          position.segment(),
          position.historyPending());
    }
  }

  private static void saveGaps(Connection connection, UUID cluster, List<ArchiveGap> openGaps)
      throws SQLException {
    Sql.update(connection, "delete from archive_gap where cluster_id = ?", cluster);
    for (int i = 0; i < openGaps.size(); i++) {
      ArchiveGap gap = openGaps.get(i);
      ArchivePosition gapStart = gap.start();
      Sql.update(
          connection,
          SAVE_GAP_SQL,
          cluster,
          gapStart.node(),
          gapStart.systemIdentifier(),
          gapStart.timeline(),
          gapStart.segment(),
          gapStart.historyPending(),
          gap.end(),
          gap.names().segmentBytes(),
          gap.oldestRetained(),
          gap.method().name(),
          i);
    }
  }

  private static ClusterId clusterId(ResultSet row) throws SQLException {
    return new ClusterId(row.getObject("cluster_id", UUID.class));
  }

  private static ArchivePosition parsePosition(ResultSet row) throws SQLException {
    return new ArchivePosition(
        row.getString("node"),
        row.getString("system_identifier"),
        row.getInt("timeline"),
        row.getLong("segment"),
        row.getBoolean("history_pending"));
  }

  private static ArchiveGap parseGap(ResultSet row) throws SQLException {
    return new ArchiveGap(
        parsePosition(row),
        row.getLong("end_segment"),
        new WalFileNames(row.getLong("segment_bytes")),
        row.getLong("oldest_retained"),
        BackfillMethod.valueOf(row.getString("method")));
  }
}
