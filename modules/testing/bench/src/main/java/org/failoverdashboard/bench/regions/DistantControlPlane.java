package org.failoverdashboard.bench.regions;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.servers.FakeClusters;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.flywaydb.core.Flyway;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** A real control database and Redis, which the instances reach through proxies with a delay. */
final class DistantControlPlane implements AutoCloseable {
  private static final String PASSWORD = "many-primaries-bench";

  private static final String INSERT_NODE_SQL =
      """
      insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name, password_reference)
      values (?, ?, ?, ?, ?, ?, 'ALLOWED', 'postgres', 'postgres', 'env:UNUSED')
      """;

  private final PostgresServer database;
  private final RedisServer redis;
  private final FaultProxy databaseProxy;
  private final FaultProxy redisProxy;
  private final List<DashboardServer> instances = new CopyOnWriteArrayList<>();
  private final Path directory;
  private final CommandContext context;

  DistantControlPlane(CommandContext context) {
    this.context = context;
    directory = BenchSetup.directory(context, "bench", "A benchmark");
    PortAllocator ports = PortAllocator.shared();
    database =
        new PostgresServer(
            PostgresSettings.of("control", directory.resolve("control"), ports.next(), PASSWORD),
            context.time());
    redis =
        new RedisServer(
            new RedisSettings(directory.resolve("redis"), ports.next(), "", false), context.time());
    databaseProxy =
        FaultProxy.forClients(new HostPort("127.0.0.1", database.port()), context.time());
    redisProxy = FaultProxy.forClients(new HostPort("127.0.0.1", redis.port()), context.time());
  }

  void startServers() {
    database.initialise();
    database.start();
    redis.start();
  }

  /** Creates the tables and the inventory for instances without Liberty. */
  void store(List<Cluster> clusters) {
    Flyway.configure().dataSource(database.dataSource()).load().migrate();
    SqlErrors.unchecked(() ->
        Transactions.call(
            database.dataSource(),
            connection -> {
              for (Cluster cluster : clusters) {
                Sql.update(
                    connection,
                    "insert into cluster (id, name, policy, term) values (?, ?, '{}', 1)",
                    cluster.id().value(),
                    cluster.name());
                for (Node node : cluster.nodes()) {
                  Sql.update(
                      connection,
                      "insert into region values (?, 'Region', 0, 0, ?, 0) on conflict do nothing",
                      node.region(),
                      node.region());
                  Sql.update(
                      connection,
                      INSERT_NODE_SQL,
                      node.id().value(),
                      cluster.id().value(),
                      node.name(),
                      node.region(),
                      node.address().host(),
                      node.address().port());
                }
              }
              return Sql.update(
                  connection,
                  "update cluster set primary_node = node.id from node where cluster_id = cluster.id and node.name = ?",
                  FakeClusters.NODES.getFirst());
            }));
  }

  /** Returns a filled pool with the timeouts of control-database.xml. */
  DataSource pool(int size) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl("jdbc:postgresql://" + databaseProxy.address() + "/postgres?socketTimeout=5");
    config.setUsername("postgres");
    config.setPassword(PASSWORD);
    config.setMaximumPoolSize(size);
    config.setConnectionTimeout(2_000);
    return new HikariDataSource(config);
  }

  String redisUrl() {
    return "redis://" + redisProxy.address();
  }

  Path directory(String instance) {
    return directory.resolve(instance);
  }

  /** Returns the number of cluster views in Redis. One that is not renewed in time expires. */
  long sharedViews() {
    Config config = new Config();
    config.setCodec(StringCodec.INSTANCE);
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + redis.port())
        .setConnectionMinimumIdleSize(1);
    RedissonClient client = Redisson.create(config);
    try {
      return client
          .getKeys()
          .getKeysStream()
          .filter(key -> key.startsWith("failover:view:"))
          .distinct()
          .count();
    } finally {
      client.shutdown();
    }
  }

  /** Starts one full instance of the checkout in each region. */
  List<DashboardClient> start(Path checkout, List<String> regions) {
    for (String region : regions) {
      instances.add(
          DashboardServer.start(
              DashboardServerSettings.onFreePorts(
                  checkout, directory.resolve(region), settings(region)),
              context.time()));
    }
    instances.forEach(DashboardServer::awaitReady);
    return instances.stream().map(DashboardClient::of).toList();
  }

  private Map<String, String> settings(String region) {
    Map<String, String> settings = new HashMap<>(context.variables());
    settings.put("FAILOVER_OBSERVER", region);
    settings.put("FAILOVER_OBSERVER_REGION", region);
    settings.put("FAILOVER_ADMIN_PASSWORD", PASSWORD);
    settings.put("FAILOVER_SECRET_KEY", Base64.getEncoder().encodeToString(new byte[32]));
    settings.put("FAILOVER_DB_HOST", "127.0.0.1");
    settings.put("FAILOVER_DB_PORT", Integer.toString(databaseProxy.address().port()));
    settings.put("FAILOVER_DB_NAME", "postgres");
    settings.put("FAILOVER_DB_USER", "postgres");
    settings.put("FAILOVER_DB_PASSWORD", PASSWORD);
    settings.put("FAILOVER_REDIS_URL", redisUrl());
    return settings;
  }

  void delay(Duration roundTrip) {
    redisProxy.latency(roundTrip.dividedBy(2));
    databaseProxy.latency(roundTrip.dividedBy(2));
    if (!instances.isEmpty()) {
      // Their connections remember the shortest round trip.
      databaseProxy.fault(LinkFault.CUT);
      databaseProxy.heal();
    }
  }

  /** Runs a query that returns one number, without the delay. */
  long count(String sql, Object... parameters) {
    try {
      return Sql.one(database.dataSource(), sql, row -> row.getLong(1), parameters);
    } catch (SQLException e) {
      throw new LauncherException("Cannot read the control database: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    instances.forEach(DashboardServer::kill);
    databaseProxy.close();
    redisProxy.close();
    redis.close();
    database.close();
  }
}
