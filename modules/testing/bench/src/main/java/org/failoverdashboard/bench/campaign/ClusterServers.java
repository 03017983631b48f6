package org.failoverdashboard.bench.campaign;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Shape.Trait;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Installs the servers of a shape, and asks them directly for their state. */
record ClusterServers(Shape shape, List<Host> nodes) {
  /**
   * @param position of the cluster in its installation, from 1
   */
  static ClusterServers install(CommandContext context, Shape shape, int position, Path logs) {
    List<Host> nodes = new ArrayList<>();
    for (int region : shape.regions()) {
      int number = nodes.size() + 1;
      String name = shape.cluster() + "n" + number;
      Host node = new Host(context, name, region, 10 * position + number, logs.resolve(name));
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
    try (Connection connection = DriverManager.getConnection(url(primary))) {
      Sql.execute(
          connection,
          "create role replicator login replication password 'fault-campaign'",
          "create role app login connection limit "
              + (shape.has(Trait.FEW_FREE_CONNECTIONS) ? -1 : 50),
          "create table ledger (id bigint primary key)",
          "create table accounts as select id, 0 balance from generate_series(1, 60000) id",
          "alter table accounts add primary key (id)",
          "create table documents (body text)",
          "grant all on ledger, accounts, documents to app");
    } catch (SQLException failure) {
      throw new LauncherException(
          "Cannot create the tables on " + primary.name() + ": " + failure.getMessage(), failure);
    }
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

  Set<Long> storedIds(String primary) {
    try (Connection connection = DriverManager.getConnection(url(node(primary)))) {
      return new HashSet<>(Sql.list(connection, "select id from ledger", row -> row.getLong(1)));
    } catch (SQLException failure) {
      throw new LauncherException(
          "Cannot read the rows of " + primary + ": " + failure.getMessage(), failure);
    }
  }

  private static String url(Host node) {
    return Workers.url(node, 5432, "postgres", 30);
  }
}
