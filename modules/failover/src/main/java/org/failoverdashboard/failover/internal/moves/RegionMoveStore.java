package org.failoverdashboard.failover.internal.moves;

import jakarta.inject.Inject;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.operations.Admission;
import org.failoverdashboard.failover.internal.operations.OperationReader;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores evacuations and failbacks in the control database. */
@SingletonBean
public record RegionMoveStore(AuditedDatabase database) {
  static final String ALL_CLAUSE = "order by id desc limit 100";
  static final String BY_ID_CLAUSE = "where id = ?";
  static final String BY_DEGRADATION_CLAUSE = "where degradation_id = ?";
  static final String RUNNING_CLAUSE = "where ended_at is null order by id";

  /** Also those whose last old primary may not be a standby yet. */
  static final String RECENT_CLAUSE =
      "where ended_at is null or ended_at > clock_timestamp() - interval '10 s' order by id";

  static final String ACTIVE_EVACUATIONS_CLAUSE =
      "where kind = 'EVACUATE' and opened_at is null order by id";

  private static final String TABLE_NAME = "region_move";

  /**
   * Joins each cluster of a move with its destination. A cluster has failed back once any node in
   * its original region is the primary. If the original node was deleted, any region of the move
   * counts.
   */
  private static final String PLACEMENT_JOIN_SQL =
      """
      region_move_cluster member
        join region_move move on move.id = member.move_id
        join cluster on cluster.id = member.cluster_id
        left join node home on home.id = member.home
        left join node heir on heir.id = cluster.primary_node
        cross join lateral (
          select coalesce(heir.region_code = home.region_code,
                          heir.region_code = any (move.regions), false) as at_home) stands
        cross join lateral (
          select case move.kind when 'RETURN' then stands.at_home
                   else (heir.region_code = any (move.regions)) is not true end as there) place
      """;

  /** Finds unplanned failovers that happened before the cluster reached its destination. */
  private static final String PRIMARY_LOST_SQL =
      """
      from failover lost
      where lost.cluster_id = cluster.id and lost.state = 'COMPLETED' and lost.target is null
        and lost.started_at > move.ordered_at
        and lost.started_at < coalesce(move.ended_at, 'infinity')
        and case move.kind when 'RETURN' then not exists (
                   select from failover came join node on node.id = came.new_primary
                   where came.cluster_id = cluster.id and came.state = 'COMPLETED'
                     and came.started_at > move.ordered_at and came.term < lost.term
                     and node.region_code = home.region_code)
                 else not exists (
                   select from node
                   where node.id = lost.old_primary and node.region_code <> all (move.regions)) end
      """;

  /**
   * Reads each cluster with its latest operation, any unplanned failover, and all incidents. An
   * operation that Patroni executes has no failover row.
   */
  private static final String MEMBERS_SQL =
      """
      select move.id as move, cluster.id, cluster.name, member.home, member.attempt, member.arrived,
             home.name as home_name, heir.name as primary_name,
             stands.at_home, place.there,
             operation.id as operation,
             case when operation.state = 'WAITING' then 'RUNNING'
                  when operation.id is not null then operation.state
                  when move.kind = 'RETURN' and (other.id is not null or exists ({busy}))
                    then 'WAITING'
                  when move.kind = 'RETURN' and home.id is null then 'HOMELESS' end as state,
             case when loss.id is not null then 'its primary failed and was replaced: ' || loss.reason
                  when operation.state = 'EXPIRED' then 'no leader instance started it in time'
                  when operation.id is not null then operation.outcome
                  when member.obstacle is not null and not coalesce(member.arrived, place.there)
                    then member.obstacle
                  when move.kind = 'RETURN' and home.id is null and not place.there
                    then 'its original primary is no longer in the inventory'
                  when not member.arrived and move.ended_at is null
                    then 'its region was evacuated again before its turn'
                  when not member.arrived then 'the move was ended before its turn'
                  when cluster.paused and member.arrived is null and not place.there
                    then 'the cluster is paused: resume it'
                  when exists ({busy}) then 'another operation is pending or running'
                  when other.id is not null then 'its primary is being replaced' end as said,
             loss.id is not null as replaced,
             coalesce(loss.incident_id, operation.incident_id) as incident_id,
             array_remove(array(
               select coalesce(failover.incident_id, child.incident_id)
               from operation child left join failover on failover.id = child.id
               where child.parent_id = move.id and child.cluster_id = cluster.id
               union select lost.incident_id {lost}), null) as incidents,
             coalesce(loss.started_at, operation.started_at) as started_at,
             coalesce(loss.ended_at, operation.ended_at) as ended_at,
             operation.ended_at > clock_timestamp() - interval '10 s' as lately,
             operation.state = 'RUNNING'
               and operation.started_at < clock_timestamp() - interval '30 s' as hangs,
             other.id is not null as busy
      from {places}
        left join lateral (
          {operations} where parent_id = move.id and operation.cluster_id = member.cluster_id
            and attempt = member.attempt) operation on true
        left join failover on failover.id = operation.id
        left join failover other on other.cluster_id = cluster.id and other.state = 'RUNNING'
          and other.id is distinct from operation.id
        left join lateral (
          select lost.* {lost} and lost.started_at > coalesce(failover.started_at, move.ordered_at)
          order by lost.term desc limit 1) loss on true
      where member.move_id = any (?) order by member.turn
      """
          .replace("{places}", PLACEMENT_JOIN_SQL)
          .replace("{lost}", PRIMARY_LOST_SQL)
          .replace("{operations}", OperationReader.SELECT_SQL)
          .replace(
              "{busy}",
              Admission.BUSY_SQL.replace(
                  "operation.cluster_id = ?", "operation.cluster_id = cluster.id"));

  /**
   * An evacuation does not end while a running failover may still promote a node in its regions.
   */
  private static final String END_MOVE_SQL =
      """
      update region_move move set ended_at = clock_timestamp()
      where id = ? and ended_at is null and (kind = 'RETURN' or not exists (
        select from failover join node on node.cluster_id = failover.cluster_id
        where failover.state = 'RUNNING' and node.region_code = any (move.regions)
          and node.id = coalesce(failover.new_primary, failover.target,
                                 case when failover.started_at < move.ordered_at then node.id end)))
      """;

  private static final String SET_ARRIVED_SQL =
      "update region_move_cluster set arrived = ? where move_id = ? and cluster_id = ?";

  private static final String MARK_ARRIVED_SQL =
      """
      update region_move_cluster set arrived = true
      where move_id = ? and cluster_id = any (?::uuid[]) and arrived is null
      """;

  /**
   * Adds primaries that arrived during the evacuation, by an earlier switchover or a manual
   * failover.
   */
  private static final String ADD_NEW_PRIMARIES_SQL =
      """
      insert into region_move_cluster (move_id, cluster_id, turn, home)
      select move.id, cluster.id,
             (select count(*) from region_move_cluster listed where listed.move_id = move.id)
               + row_number() over (partition by move.id order by cluster.name),
             cluster.primary_node
      from region_move move
        join node on node.region_code = any (move.regions)
        join cluster on cluster.primary_node = node.id
        left join region_move_cluster member
          on member.move_id = move.id and member.cluster_id = cluster.id
      where move.kind = 'EVACUATE' and move.ended_at is null and move.degradation_id is null
        and (member.move_id is null or member.arrived)
      on conflict (move_id, cluster_id) do update
        set arrived = null, attempt = region_move_cluster.attempt + 1
      """;

  /** Never retries a failback into a closed region. */
  private static final String RETRY_SQL =
      """
      update region_move_cluster member set attempt = attempt + 1, arrived = null
      where move_id = ? and cluster_id = ? and attempt = ?
        and not exists (
          select from region_move move join node home on home.id = member.home
            join region_move closing on home.region_code = any (closing.regions)
          where move.id = member.move_id and move.kind = 'RETURN'
            and closing.kind = 'EVACUATE' and closing.opened_at is null)
      """;

  /** Null where all of them are open. */
  private static final String CLOSED_REGIONS_SQL =
      """
      select string_agg(region || ' is already closed by evacuation ' || id, '; ' order by region)
      from region_move, unnest(regions) region
      where kind = 'EVACUATE' and opened_at is null and region = any (?)
      """;

  private static final String INSERT_SQL =
      """
      insert into region_move (id, kind, drill, place, regions, reason, ordered_kind, ordered_by,
                               responsible, idempotency_key, request_digest, overrides)
      values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      """;

  private static final String ADD_MEMBER_SQL =
      """
      insert into region_move_cluster (move_id, cluster_id, turn, home)
      select ?, id, ?, ? from cluster where id = ?
      on conflict (move_id, cluster_id) do update set turn = excluded.turn
      """;

  /** Preserves each cluster's result when the opposite move takes over. */
  private static final String SAVE_ARRIVALS_SQL =
      """
      update region_move_cluster kept set arrived = place.there
      from {places}
      where (kept.move_id, kept.cluster_id) = (member.move_id, member.cluster_id)
        and kept.arrived is null
        and move.kind = ? and move.ended_at is null
        and case move.kind when 'RETURN' then array[home.region_code] else move.regions end && ?
      """
          .replace("{places}", PLACEMENT_JOIN_SQL);

  /** What has not begun is not begun any more. */
  private static final String REOPEN_SQL =
      """
      update region_move
      set opened_at = clock_timestamp(), ended_at = coalesce(ended_at, clock_timestamp())
      where kind = 'EVACUATE' and opened_at is null and regions && ?
      """;

  /** Ends failbacks whose regions are all being evacuated again. */
  private static final String END_FAILBACKS_SQL =
      """
      update region_move move set ended_at = clock_timestamp()
      where kind = 'RETURN' and ended_at is null and not exists (
        select from region_move_cluster where move_id = move.id and arrived is null)
      """;

  /** Carries clusters that have not failed back yet into the new evacuation. */
  private static final String ADD_STILL_EVACUATED_SQL =
      """
      insert into region_move_cluster (move_id, cluster_id, turn, home)
      select ?, member.cluster_id, ? + member.turn, member.home
      from region_move_cluster member
        join region_move move on move.id = member.move_id
        join node home on home.id = member.home
      where move.kind = 'RETURN' and move.ended_at is null and home.region_code = any (?)
        and not member.arrived
      order by move.id desc
      on conflict do nothing
      """;

  /** Assigns a cluster to its latest failback only, so that an older one cannot move it again. */
  private static final String TAKE_OVER_SQL =
      """
      delete from region_move_cluster older using {places}
      where (older.move_id, older.cluster_id) = (member.move_id, member.cluster_id)
        and older.arrived is not true and not place.there
        and move.kind = 'RETURN' and move.ended_at is null and cluster.id = any (?)
      """
          .replace("{places}", PLACEMENT_JOIN_SQL);

  @Inject
  public RegionMoveStore {}

  /** A cluster to be moved, and the node that was its primary in the region. */
  record Home(ClusterId cluster, NodeId node) {
    /** Returns the switchover's target; null for the best candidate. */
    @Nullable NodeId target(Kind kind) {
      return kind == Kind.RETURN ? node : null;
    }
  }

  /**
   * A move to be recorded.
   *
   * @param parent the drill that this move fails back; null for a client's request
   */
  record Entry(
      UUID id,
      Kind kind,
      boolean drill,
      String place,
      List<String> regions,
      String reason,
      IdempotentRequest sender,
      Set<String> responsible,
      @Nullable UUID parent,
      List<Home> homes,
      List<String> overrides) {}

  /**
   * The execution state of one cluster.
   *
   * @param atHome whether its primary is in the original region
   * @param lately whether its operation has just ended
   * @param hangs whether its switchover is overdue
   * @param busy whether an unrelated failover is running
   */
  record Row(
      Home home,
      int attempt,
      boolean atHome,
      boolean lately,
      boolean hangs,
      boolean busy,
      Member member) {
    /** One that hangs does not keep the others from having their turn. */
    boolean isMoving() {
      return member.state() == State.MOVING && !hangs;
    }
  }

  /**
   * A move with its clusters.
   *
   * @param degradation the degradation that started an automatic evacuation; otherwise null
   */
  record Stored(
      RegionMove move,
      Set<String> responsible,
      List<String> overrides,
      List<Row> rows,
      @Nullable UUID degradation) {
    boolean isAutomatic() {
      return degradation != null;
    }

    long count(State state) {
      return rows.stream().filter(row -> row.member().state() == state).count();
    }
  }

  /** Stores a move and its event atomically. Returns the existing id for a repeated request. */
  UUID record(Entry entry, DomainEvent event) {
    return database.insertOnce(entry.id(), List.of(event), connection -> record(connection, entry));
  }

  Optional<UUID> findDuplicate(IdempotentRequest idempotency) {
    return database.call(connection -> idempotency.findIn(connection, TABLE_NAME));
  }

  private static UUID record(Connection connection, Entry entry) throws SQLException {
    Sql.call(connection, "select pg_advisory_xact_lock(hashtext('region moves'))::text");
    Optional<UUID> existingId = entry.sender().findIn(connection, TABLE_NAME);
    if (existingId.isPresent()) {
      return existingId.get();
    }
    Admission.rejectIfFound(
        connection,
        "Drill %s has already been failed back.",
        "select id from region_move where id = ? and opened_at is not null",
        entry.parent());

    if (entry.kind() == Kind.EVACUATE) {
      requireOpen(connection, entry.regions());
    }
    boolean isFailback = entry.kind() == Kind.RETURN;
    Array regionArray = connection.createArrayOf("text", entry.regions().toArray());
    Sql.update(
        connection,
        SAVE_ARRIVALS_SQL,
        (isFailback ? Kind.EVACUATE : Kind.RETURN).name(),
        regionArray);
    if (isFailback) {
      Sql.update(connection, REOPEN_SQL, regionArray);
      Object[] clusterIds = entry.homes().stream().map(home -> home.cluster().value()).toArray();
      Sql.update(connection, TAKE_OVER_SQL, connection.createArrayOf("uuid", clusterIds));
    }
    Sql.update(
        connection,
        INSERT_SQL,
        entry.id(),
        entry.kind().name(),
        entry.drill(),
        entry.place(),
        regionArray,
        entry.reason(),
        entry.sender().by().kind(),
        entry.sender().by().name(),
        connection.createArrayOf("text", entry.responsible().toArray()),
        entry.sender().key(),
        entry.sender().digest(),
        entry.overrides().toArray(String[]::new));
    if (!isFailback) {
      Sql.update(
          connection, ADD_STILL_EVACUATED_SQL, entry.id(), entry.homes().size(), regionArray);
      Sql.update(connection, END_FAILBACKS_SQL);
    }
    int position = 0;
    for (Home home : entry.homes()) {
      Sql.update(
          connection,
          ADD_MEMBER_SQL,
          entry.id(),
          ++position,
          home.node().value(),
          home.cluster().value());
    }
    return entry.id();
  }

  /**
   * @throws InventoryConflictException when one of these regions is closed; says which, and by what
   */
  void requireOpen(List<String> regions) {
    database.call(connection -> {
      requireOpen(connection, regions);
      return regions;
    });
  }

  private static void requireOpen(Connection connection, List<String> regions) throws SQLException {
    Admission.rejectIfFound(
        connection,
        "%s. Retry that evacuation, or fail the region back.",
        CLOSED_REGIONS_SQL,
        connection.createArrayOf("text", regions.toArray()));
  }

  /**
   * Ends a move, and stores its results and events atomically.
   *
   * @return false if it had already ended, or a primary may still arrive in an evacuated region
   */
  boolean end(Stored move, List<DomainEvent> events) {
    return database.commit(
        connection -> {
          if (Sql.update(connection, END_MOVE_SQL, move.move().id()) == 0) {
            return false;
          }
          for (Row row : move.rows()) {
            boolean arrived = row.member().state() == State.MOVED;
            Sql.update(
                connection,
                SET_ARRIVED_SQL,
                arrived,
                move.move().id(),
                row.home().cluster().value());
          }
          return true;
        },
        ended -> ended ? events : List.of());
  }

  /** Adds newly arrived primaries to the running evacuations. */
  void addArrivedPrimaries() {
    database.update(ADD_NEW_PRIMARIES_SQL);
  }

  /** Marks the moved clusters as arrived, so that this move ignores their later changes. */
  void markArrived(Stored move) {
    String[] arrivedClusterIds =
        move.rows().stream()
            .filter(row -> row.member().state() == State.MOVED)
            .map(row -> row.home().cluster().value().toString())
            .toArray(String[]::new);
    database.update(MARK_ARRIVED_SQL, move.move().id(), arrivedClusterIds);
  }

  /**
   * Starts another attempt for a cluster, idempotently.
   *
   * @return false if one has already started, or the destination is closed
   */
  boolean retry(Stored move, Row row) {
    return database.update(RETRY_SQL, move.move().id(), row.home().cluster().value(), row.attempt())
        > 0;
  }

  /** Returns false if the move is unknown or has ended. */
  boolean setPaused(UUID id, boolean paused, DomainEvent event) {
    return database.change(
        event, "update region_move set held = ? where id = ? and ended_at is null", paused, id);
  }

  /** Whether an automatic evacuation's degradation has ended, or a user has closed its region. */
  boolean isObsolete(Stored move) {
    return move.isAutomatic()
        && (database
                .list("select from degradation where id = ?", _ -> true, move.degradation())
                .isEmpty()
            || closedRegions().contains(move.move().place()));
  }

  void restart(UUID id, DomainEvent event) {
    database.change(event, "update region_move set ended_at = null, held = false where id = ?", id);
  }

  /** The codes of all regions into which nothing is to be promoted. */
  Set<String> closedRegions() {
    String sql =
        "select distinct unnest(regions) from region_move where kind = 'EVACUATE' and opened_at is null";
    return new HashSet<>(database.list(sql, row -> row.getString(1)));
  }

  /**
   * @param clause one of the clauses that this class declares
   */
  List<Stored> read(String clause, Object... parameters) {
    return database.call(connection -> {
      try (PreparedStatement statement =
          connection.prepareStatement(
              "select * from region_move " + clause,
              ResultSet.TYPE_SCROLL_INSENSITIVE,
              ResultSet.CONCUR_READ_ONLY)) {
        Sql.bind(statement, parameters);
        try (ResultSet moveRows = statement.executeQuery()) {
          return withClusters(connection, moveRows);
        }
      }
    });
  }

  private static List<Stored> withClusters(Connection connection, ResultSet moveRows)
      throws SQLException {
    Map<UUID, List<Row>> rowsByMove = new HashMap<>();
    while (moveRows.next()) {
      rowsByMove.put(moveRows.getObject("id", UUID.class), new ArrayList<>());
    }
    if (!rowsByMove.isEmpty()) {
      Sql.each(
          connection,
          MEMBERS_SQL,
          row ->
              rowsByMove
                  .computeIfAbsent(row.getObject("move", UUID.class), _ -> new ArrayList<>())
                  .add(readRow(row)),
          connection.createArrayOf("uuid", rowsByMove.keySet().toArray()));
    }
    List<Stored> stored = new ArrayList<>();
    moveRows.beforeFirst();
    while (moveRows.next()) {
      stored.add(readMove(moveRows, rowsByMove));
    }
    return stored;
  }

  private static Stored readMove(ResultSet row, Map<UUID, List<Row>> rowsByMove)
      throws SQLException {
    UUID id = row.getObject("id", UUID.class);
    Kind kind = Kind.valueOf(row.getString("kind"));
    List<Row> rows = rowsByMove.getOrDefault(id, List.of());
    List<Member> members = rows.stream().map(Row::member).toList();
    boolean paused = row.getBoolean("held");
    Instant endedAt = Sql.instantOrNull(row, "ended_at");
    RegionMove move =
        new RegionMove(
            id,
            kind,
            row.getBoolean("drill"),
            row.getString("place"),
            readTextArray(row, "regions"),
            row.getString("reason"),
            new Actor(row.getString("ordered_kind"), row.getString("ordered_by")),
            Sql.instant(row, "ordered_at"),
            Progress.of(endedAt != null, paused, members),
            paused,
            kind == Kind.EVACUATE && row.getObject("opened_at") == null,
            endedAt,
            members);
    return new Stored(
        move,
        Set.copyOf(readTextArray(row, "responsible")),
        readTextArray(row, "overrides"),
        rows,
        row.getObject("degradation_id", UUID.class));
  }

  private static Row readRow(ResultSet row) throws SQLException {
    return new Row(
        new Home(
            new ClusterId(row.getObject("id", UUID.class)),
            new NodeId(row.getObject("home", UUID.class))),
        row.getInt("attempt"),
        row.getBoolean("at_home"),
        row.getBoolean("lately"),
        row.getBoolean("hangs"),
        row.getBoolean("busy"),
        readMember(row));
  }

  private static Member readMember(ResultSet row) throws SQLException {
    Boolean arrived = row.getObject("arrived", Boolean.class);
    State now = memberState(row.getString("state"), row.getBoolean("there"));
    return new Member(
        row.getString("name"),
        arrived == null ? now : arrived ? State.MOVED : State.NOT_MOVED,
        row.getString("home_name"),
        row.getString("primary_name"),
        row.getObject("operation", UUID.class),
        row.getObject("incident_id", UUID.class),
        List.of((UUID[]) row.getArray("incidents").getArray()),
        Sql.instantOrNull(row, "started_at"),
        Sql.instantOrNull(row, "ended_at"),
        row.getString("said"),
        row.getBoolean("replaced"));
  }

  /**
   * However it came there: a primary that was lost on the way was replaced all the same.
   *
   * @param operationState what became of the order; null before there was one, WAITING while it may
   *     be taken elsewhere by another one
   */
  private static State memberState(@Nullable String operationState, boolean atDestination) {
    return switch (operationState) {
      case "RUNNING" -> State.MOVING;
      case "WAITING" -> State.WAITING;
      case null -> atDestination ? State.MOVED : State.WAITING;
      default -> atDestination ? State.MOVED : State.NOT_MOVED;
    };
  }

  private static List<String> readTextArray(ResultSet row, String column) throws SQLException {
    return List.of((String[]) row.getArray(column).getArray());
  }
}
