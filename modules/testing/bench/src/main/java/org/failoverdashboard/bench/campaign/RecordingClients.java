package org.failoverdashboard.bench.campaign;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.failoverdashboard.bench.campaign.Evidence.Read;
import org.failoverdashboard.bench.campaign.Evidence.Route;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.common.postgres.Sql;

/** The clients whose results the checker trusts. */
final class RecordingClients {
  static final long INTERVAL_MILLIS = 400;
  static final int QUERY_TIMEOUT_SECONDS = 2;

  private static final String INSERT_SQL =
      "insert into ledger values (?) returning current_setting('cluster_name'), left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)";

  private final Workers workers;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<Long, Write> writes = new ConcurrentSkipListMap<>();
  private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
  private final Set<Long> knownLosses = new HashSet<>();

  RecordingClients(Workers workers) {
    this.workers = workers;
  }

  void start(ClusterServers servers, Installation installation) {
    Host haproxy = installation.haproxy();
    int port = installation.haproxyPort(servers.shape().cluster());
    int readPort = installation.haproxyPort(servers.shape().cluster() + ".read");
    // Each attempt has its own thread, so that one that hangs does not lengthen the measured
    // outage.
    workers.repeat(
        INTERVAL_MILLIS,
        () ->
            Thread.startVirtualThread(() ->
                Workers.inSession(
                    Workers.url(haproxy, port, "app", 10),
                    connection -> write(connection, Route.NEW_CONNECTION))));
    for (long pause : List.of(250L, 4_000L)) {
      workers.repeat(
          500,
          () -> {
            long reloads = installation.reloads();
            workers.untilError(
                Workers.url(haproxy, port, "app", 0),
                pause,
                connection ->
                    write(
                        connection,
                        reloads == installation.reloads()
                            ? Route.OPEN_SESSION
                            : Route.RELOADED_SESSION));
          });
    }
    workers.repeatInSession(
        Workers.url(haproxy, port, "app", 10),
        500,
        connection -> write(connection, Route.TIMEOUT_SESSION));
    for (Host node : servers.nodes()) {
      writeDirectly(node, Route.DIRECT, 150);
      writeDirectly(node, Route.TIMEOUT_DIRECT, 500);
    }
    workers.repeat(
        1_500,
        () -> {
          long start = workers.now();
          Workers.inSession(
              Workers.url(haproxy, readPort, "app", 3),
              connection ->
                  reads.add(
                      Sql.one(
                          connection,
                          "select current_setting('cluster_name'), max(id) from ledger",
                          row -> new Read(start, row.getString(1), row.getLong(2)))));
        });
  }

  private void writeDirectly(Host node, Route route, long pauseMillis) {
    workers.repeatInSession(
        Workers.url(node, 5432, "app", 10),
        pauseMillis,
        connection -> {
          if (!Sql.one(connection, "show transaction_read_only", row -> row.getBoolean(1))) {
            write(connection, route);
          }
        });
  }

  private void write(Connection connection, Route route) throws SQLException {
    long id = lastId.incrementAndGet();
    long start = workers.now();
    writes.put(id, new Write(id, route, start, Evidence.OPEN, "", 0));
    try (PreparedStatement insert = connection.prepareStatement(INSERT_SQL)) {
      insert.setQueryTimeout(route.hasQueryTimeout() ? QUERY_TIMEOUT_SECONDS : 0);
      insert.setLong(1, id);
      try (ResultSet row = insert.executeQuery()) {
        row.next();
        int timeline = Integer.parseInt(row.getString(2), 16);
        writes.put(id, new Write(id, route, start, workers.now(), row.getString(1), timeline));
      }
    } catch (SQLException failure) {
      writes.put(id, new Write(id, route, start, workers.now(), "", 0));
      throw failure;
    }
  }

  List<Write> writesSince(long time) {
    return writes.values().stream().filter(write -> write.end() >= time).toList();
  }

  List<Read> readsSince(long time) {
    return reads.stream().filter(read -> read.at() >= time).toList();
  }

  /** The first acknowledged write of a new connection that was sent after that time. */
  Optional<Write> firstCommitSince(long time) {
    return firstCommitSince(time, Route.NEW_CONNECTION);
  }

  Optional<Write> firstCommitSince(long time, Route route) {
    return writes.values().stream()
        .filter(write -> write.start() > time && write.acknowledged() && write.route() == route)
        .findFirst();
  }

  /** Compares the writes of all rounds, and returns each missing one only once. */
  List<Write> newlyMissing(Supplier<Set<Long>> storedIds) {
    List<Write> acknowledged = writes.values().stream().filter(Write::acknowledged).toList();
    Set<Long> stored = storedIds.get();
    return acknowledged.stream()
        .filter(write -> !stored.contains(write.id()) && knownLosses.add(write.id()))
        .toList();
  }
}
