package org.failoverdashboard.bench.campaign;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Shape.Trait;
import org.failoverdashboard.bench.regions.Sandbox;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.SqlClient;

/** Installs the servers of a shape, and asks them directly for their state. */
record ClusterServers(Shape shape, List<Host> nodes) {
  /**
   * @param position of the cluster in its installation, from 1
   */
  static ClusterServers install(Sandbox sandbox, Shape shape, int position) {
    List<Host> nodes = new ArrayList<>();
    for (int region : shape.regions()) {
      int number = nodes.size() + 1;
      String name = shape.cluster() + "n" + number;
      Host node = new Host(sandbox, name, region, 10 * position + number);
      nodes.add(node);
      node.run(
          "create",
          node.address(),
          node.logs().toString(),
          shape.cluster(),
          Integer.toString(shape.version()));
      node.run(
          "install-node",
          Stream.concat(
                  Stream.of(nodes.getFirst().address(), shape.has(Trait.SLOTS) ? name : ""),
                  shape.serverSettings().stream())
              .toArray(String[]::new));
      if (number == 1) {
        createSchema(node, shape);
      }
    }
    return new ClusterServers(shape, nodes);
  }

  /** The role's limit stands for a pool. Without it, blocked commits take every connection. */
  private static void createSchema(Host primary, Shape shape) {
    sql(primary)
        .execute(
            "create role replicator login replication password 'fault-campaign'",
            "create role app login connection limit "
                + (shape.has(Trait.FEW_FREE_CONNECTIONS) ? -1 : 50),
            "create table ledger (id bigint primary key)",
            "create table accounts as select id, 0 balance from generate_series(1, 60000) id",
            "alter table accounts add primary key (id)",
            "create table documents (body text)",
            "grant all on ledger, accounts, documents to app");
  }

  Host node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  /** Setup generates it, and stores it on each host. */
  String monitoringPassword() {
    Path file = nodes.getFirst().disk().resolve(".pgpass");
    try {
      return Installation.find(":failover:(\\w+)", Files.readString(file));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The other nodes that are no streaming standbys with this row. */
  List<String> notFollowing(Write commit) {
    List<String> following = new ArrayList<>(List.of(commit.node()));
    for (Host node : nodes) {
      Workers.inSession(
          url(node),
          connection ->
              Sql.each(
                  connection,
                  "select 1 from ledger, pg_stat_wal_receiver where id = ? and status = 'streaming'",
                  _ -> following.add(node.name()),
                  commit.id()));
    }
    return nodes.stream().map(Host::name).filter(name -> !following.contains(name)).toList();
  }

  /** Does what the finding {@code replay-held-up} advises. */
  void endStandbyQueries(Host node) {
    Workers.inSession(
        url(node),
        connection ->
            Sql.execute(
                connection,
                "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'app' and pg_is_in_recovery()"));
  }

  Set<Long> storedIds(String primary) {
    return Set.copyOf(sql(node(primary)).numbers("select id from ledger"));
  }

  static SqlClient sql(Host node) {
    return new SqlClient(() -> DriverManager.getConnection(url(node)));
  }

  static String url(Host node) {
    return Workers.url(node, 5432, "postgres", 30);
  }
}
