package org.failoverdashboard.monitoring.internal.redis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.embedded.RedisSettings.Role;
import org.failoverdashboard.fixtures.Eventually;

/** Runs real Redis processes as a Sentinel group or a Redis Cluster. */
final class RedisProcesses implements AutoCloseable {
  static final String MASTER = "live";
  private static final String PASSWORD = "s3cret";
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Path directory;
  private final Time time;
  private final Names names;
  private final Optional<ServerCertificate> shown;
  private final Map<Integer, RedisServer> servers = new LinkedHashMap<>();
  private final List<RedisServer> sentinels = new ArrayList<>();

  /** Each server's public port, by the plaintext port that this class uses. */
  private final Map<Integer, Integer> doors = new HashMap<>();

  /** How the processes announce themselves to each other and to clients. */
  enum Names {
    /** The Redis default. */
    ADDRESSES("127.0.0.1"),
    /** With the settings that docs/reference/security.md names. */
    HOSTS("localhost");

    private final String here;

    Names(String here) {
      this.here = here;
    }
  }

  private RedisProcesses(
      Path directory, Time time, Names names, Optional<ServerCertificate> shown) {
    this.directory = directory;
    this.time = time;
    this.names = names;
    this.shown = shown;
  }

  /**
   * A master with one replica, and three Sentinels that watch them.
   *
   * @param shown by all of them, which then talk by TLS among themselves, too; empty for no TLS
   */
  static RedisProcesses behindSentinels(
      Path directory, Time time, Names names, Optional<ServerCertificate> shown) {
    RedisProcesses all = new RedisProcesses(directory, time, names, shown);
    int master = all.server();
    all.server("replicaof " + names.here + " " + all.doors.get(master));
    for (int i = 0; i < 3; i++) {
      all.sentinel(master);
    }
    all.await(() ->
        all.sentinels.stream()
            .allMatch(it -> {
              String said = new InlineRedisClient(it.port(), "").run("INFO sentinel");
              return said.contains("slaves=1,sentinels=3");
            }));
    return all;
  }

  /**
   * Three masters, each with a replica; the slots are shared out.
   *
   * @param shown as above
   */
  static RedisProcesses cluster(
      Path directory, Time time, Names names, Optional<ServerCertificate> shown) {
    RedisProcesses all = new RedisProcesses(directory, time, names, shown);
    for (int i = 0; i < 6; i++) {
      int bus = PortAllocator.shared().next();
      all.server("cluster-enabled yes", "cluster-node-timeout 1000", "cluster-port " + bus);
    }
    List<Integer> ports = List.copyOf(all.servers.keySet());
    all.tell(ports.get(0), "CLUSTER ADDSLOTSRANGE 0 5460");
    all.tell(ports.get(1), "CLUSTER ADDSLOTSRANGE 5461 10922");
    all.tell(ports.get(2), "CLUSTER ADDSLOTSRANGE 10923 16383");
    for (int i = 1; i < 6; i++) {
      all.meet(ports.get(0), ports.get(i));
    }
    all.await(() ->
        ports.stream()
            .allMatch(port -> all.tell(port, "CLUSTER INFO").contains("cluster_known_nodes:6")));
    for (int i = 0; i < 3; i++) {
      String master = all.tell(ports.get(i), "CLUSTER MYID");
      int replica = ports.get(3 + i);
      all.await(() -> all.tell(replica, "CLUSTER REPLICATE " + master).equals("OK"));
    }
    all.await(() ->
        ports.stream()
            .allMatch(port -> {
              String info = all.tell(port, "CLUSTER INFO");
              return info.contains("cluster_state:ok") && info.contains("cluster_size:3");
            }));
    all.await(() ->
        ports.subList(0, 3).stream()
            .allMatch(port -> all.tell(port, "INFO replication").contains("state=online")));
    return all;
  }

  /** As {@code FAILOVER_REDIS_URL} wants it. */
  void requireSentinelPassword(String password) {
    for (RedisServer sentinel : sentinels) {
      InlineRedisClient client = new InlineRedisClient(sentinel.port(), "");
      client.run("SENTINEL CONFIG SET sentinel-pass " + password);
      client.run("ACL SETUSER default >" + password);
      await(() -> client.run("PING").contains("NOAUTH"));
    }
  }

  String sentinelUrl() {
    return "sentinel://:" + PASSWORD + "@" + hosts(sentinels) + "/" + MASTER + query();
  }

  /** By one name that leads to a replica, or by the addresses of all. */
  String clusterUrl() {
    List<RedisServer> all = List.copyOf(servers.values());
    List<RedisServer> told = names == Names.HOSTS ? List.of(all.getLast()) : all;
    return "cluster://:" + PASSWORD + "@" + hosts(told) + query();
  }

  private String query() {
    return shown.isPresent() ? "?tls=true" : "";
  }

  /** Ends the master behind the Sentinels; its replica takes over by itself. */
  void killMaster() {
    servers.values().stream()
        .filter(it -> it.pid().isPresent())
        .filter(it -> tell(it.port(), "ROLE").startsWith("master"))
        .findFirst()
        .orElseThrow()
        .kill();
  }

  /** Ends the master that keeps the slot of that key; its replica takes over by itself. */
  void killMasterOf(String key) {
    int port = List.copyOf(servers.keySet()).get(0);
    String slot = tell(port, "CLUSTER KEYSLOT " + key);
    servers.values().stream()
        .filter(it -> tell(it.port(), "ROLE").startsWith("master"))
        .filter(it -> keeps(it.port(), Integer.parseInt(slot)))
        .findFirst()
        .orElseThrow()
        .kill();
  }

  private boolean keeps(int port, int slot) {
    return tell(port, "CLUSTER NODES")
        .lines()
        .filter(line -> line.contains("myself"))
        .map(line -> line.substring(line.lastIndexOf(' ') + 1).split("-", 2))
        .anyMatch(
            range -> Integer.parseInt(range[0]) <= slot && slot <= Integer.parseInt(range[1]));
  }

  private void meet(int one, int other) {
    String bus = tell(other, "CONFIG GET cluster-port").lines().toList().getLast();
    tell(one, "CLUSTER MEET 127.0.0.1 " + doors.get(other) + " " + bus);
  }

  private int server(String... lines) {
    List<String> configuration =
        new ArrayList<>(List.of("masterauth " + PASSWORD, "repl-diskless-sync-delay 0"));
    configuration.addAll(List.of(lines));
    if (names == Names.HOSTS) {
      configuration.add("replica-announce-ip " + names.here);
    }
    RedisServer server = start(PASSWORD, Role.SERVER, configuration);
    servers.put(server.port(), server);
    return server.port();
  }

  private void sentinel(int master) {
    List<String> lines = new ArrayList<>();
    if (names == Names.HOSTS) {
      lines.add("sentinel resolve-hostnames yes");
      lines.add("sentinel announce-hostnames yes");
      lines.add("sentinel announce-ip " + names.here);
    }
    lines.add("sentinel monitor " + MASTER + " " + names.here + " " + doors.get(master) + " 2");
    lines.add("sentinel auth-pass " + MASTER + " " + PASSWORD);
    lines.add("sentinel down-after-milliseconds " + MASTER + " 500");
    lines.add("sentinel failover-timeout " + MASTER + " 3000");
    sentinels.add(start("", Role.SENTINEL, lines));
  }

  private RedisServer start(String password, Role role, List<String> lines) {
    int port = PortAllocator.shared().next();
    int door = shown.isPresent() ? PortAllocator.shared().next() : port;
    doors.put(port, door);
    List<String> all = new ArrayList<>(lines);
    shown.ifPresent(certificate -> all.addAll(tls(certificate, door)));
    Path own = directory.resolve(role + "-" + port);
    RedisServer server =
        new RedisServer(new RedisSettings(own, port, password, false, role, all), time);
    server.start();
    return server;
  }

  private static List<String> tls(ServerCertificate certificate, int port) {
    return List.of(
        "tls-port " + port,
        "tls-cert-file " + certificate.certificates(),
        "tls-key-file " + certificate.key(),
        "tls-ca-cert-file " + certificate.certificates(),
        "tls-auth-clients no",
        "tls-replication yes",
        "tls-cluster yes");
  }

  private String tell(int port, String command) {
    return new InlineRedisClient(port, PASSWORD).run(command);
  }

  private String hosts(List<RedisServer> all) {
    return String.join(
        ",", all.stream().map(it -> names.here + ":" + doors.get(it.port())).toList());
  }

  private void await(BooleanSupplier condition) {
    Eventually.holds("the Redis processes come together", LIMIT, condition::getAsBoolean);
  }

  @Override
  public void close() {
    sentinels.forEach(RedisServer::close);
    servers.values().forEach(RedisServer::close);
  }
}
