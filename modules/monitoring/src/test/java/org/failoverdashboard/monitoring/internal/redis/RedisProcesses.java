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
import org.failoverdashboard.fixtures.InlineRedisClient;

/** Runs real Redis processes as a Sentinel group or a Redis Cluster. */
final class RedisProcesses implements AutoCloseable {
  static final String MASTER_NAME = "live";
  private static final String PASSWORD = "s3cret";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Path directory;
  private final Time time;
  private final Names names;
  private final Optional<ServerCertificate> certificate;
  private final Map<Integer, RedisServer> servers = new LinkedHashMap<>();
  private final List<RedisServer> sentinels = new ArrayList<>();

  /** Each server's public port, by the plaintext port that this class uses. */
  private final Map<Integer, Integer> clientPorts = new HashMap<>();

  /** How the processes announce themselves to each other and to clients. */
  enum Names {
    /** The Redis default. */
    ADDRESSES("127.0.0.1"),
    /** With the settings that docs/reference/security.md names. */
    HOSTS("localhost");

    private final String host;

    Names(String host) {
      this.host = host;
    }
  }

  private RedisProcesses(
      Path directory, Time time, Names names, Optional<ServerCertificate> certificate) {
    this.directory = directory;
    this.time = time;
    this.names = names;
    this.certificate = certificate;
  }

  /**
   * A master with one replica, and three Sentinels that watch them.
   *
   * @param certificate by all of them, which then talk by TLS among themselves, too; empty for no
   *     TLS
   */
  static RedisProcesses behindSentinels(
      Path directory, Time time, Names names, Optional<ServerCertificate> certificate) {
    RedisProcesses processes = new RedisProcesses(directory, time, names, certificate);
    int masterPort = processes.startServer();
    processes.startServer("replicaof " + names.host + " " + processes.clientPorts.get(masterPort));
    for (int i = 0; i < 3; i++) {
      processes.startSentinel(masterPort);
    }
    processes.await(() ->
        processes.sentinels.stream()
            .allMatch(it -> {
              String info = new InlineRedisClient(it.port(), "").run("INFO sentinel");
              return info.contains("slaves=1,sentinels=3");
            }));
    return processes;
  }

  /**
   * Three masters, each with a replica; the slots are shared out.
   *
   * @param certificate as above
   */
  static RedisProcesses cluster(
      Path directory, Time time, Names names, Optional<ServerCertificate> certificate) {
    RedisProcesses processes = new RedisProcesses(directory, time, names, certificate);
    for (int i = 0; i < 6; i++) {
      int busPort = PortAllocator.shared().next();
      processes.startServer(
          "cluster-enabled yes", "cluster-node-timeout 1000", "cluster-port " + busPort);
    }
    List<Integer> ports = List.copyOf(processes.servers.keySet());
    processes.runCommand(ports.get(0), "CLUSTER ADDSLOTSRANGE 0 5460");
    processes.runCommand(ports.get(1), "CLUSTER ADDSLOTSRANGE 5461 10922");
    processes.runCommand(ports.get(2), "CLUSTER ADDSLOTSRANGE 10923 16383");
    for (int i = 1; i < 6; i++) {
      processes.joinCluster(ports.get(0), ports.get(i));
    }
    processes.await(() ->
        ports.stream()
            .allMatch(port ->
                processes.runCommand(port, "CLUSTER INFO").contains("cluster_known_nodes:6")));
    for (int i = 0; i < 3; i++) {
      String masterId = processes.runCommand(ports.get(i), "CLUSTER MYID");
      int replicaPort = ports.get(3 + i);
      processes.await(
          () -> processes.runCommand(replicaPort, "CLUSTER REPLICATE " + masterId).equals("OK"));
    }
    processes.await(() ->
        ports.stream()
            .allMatch(port -> {
              String info = processes.runCommand(port, "CLUSTER INFO");
              return info.contains("cluster_state:ok") && info.contains("cluster_size:3");
            }));
    processes.await(() ->
        ports.subList(0, 3).stream()
            .allMatch(
                port -> processes.runCommand(port, "INFO replication").contains("state=online")));
    return processes;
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
    return "sentinel://:"
        + PASSWORD
        + "@"
        + formatHosts(sentinels)
        + "/"
        + MASTER_NAME
        + urlQuery();
  }

  /** By one name that leads to a replica, or by the addresses of all. */
  String clusterUrl() {
    List<RedisServer> allServers = List.copyOf(servers.values());
    List<RedisServer> seeds = names == Names.HOSTS ? List.of(allServers.getLast()) : allServers;
    return "cluster://:" + PASSWORD + "@" + formatHosts(seeds) + urlQuery();
  }

  private String urlQuery() {
    return certificate.isPresent() ? "?tls=true" : "";
  }

  /** Ends the master behind the Sentinels; its replica takes over by itself. */
  void killMaster() {
    servers.values().stream()
        .filter(it -> it.pid().isPresent())
        .filter(it -> runCommand(it.port(), "ROLE").startsWith("master"))
        .findFirst()
        .orElseThrow()
        .kill();
  }

  /** Ends the master that keeps the slot of that key; its replica takes over by itself. */
  void killMasterOf(String key) {
    int port = List.copyOf(servers.keySet()).get(0);
    String slot = runCommand(port, "CLUSTER KEYSLOT " + key);
    servers.values().stream()
        .filter(it -> runCommand(it.port(), "ROLE").startsWith("master"))
        .filter(it -> ownsSlot(it.port(), Integer.parseInt(slot)))
        .findFirst()
        .orElseThrow()
        .kill();
  }

  private boolean ownsSlot(int port, int slot) {
    return runCommand(port, "CLUSTER NODES")
        .lines()
        .filter(line -> line.contains("myself"))
        .map(line -> line.substring(line.lastIndexOf(' ') + 1).split("-", 2))
        .anyMatch(
            range -> Integer.parseInt(range[0]) <= slot && slot <= Integer.parseInt(range[1]));
  }

  private void joinCluster(int port, int other) {
    String busPort = runCommand(other, "CONFIG GET cluster-port").lines().toList().getLast();
    runCommand(port, "CLUSTER MEET 127.0.0.1 " + clientPorts.get(other) + " " + busPort);
  }

  private int startServer(String... lines) {
    List<String> configuration =
        new ArrayList<>(List.of("masterauth " + PASSWORD, "repl-diskless-sync-delay 0"));
    configuration.addAll(List.of(lines));
    if (names == Names.HOSTS) {
      configuration.add("replica-announce-ip " + names.host);
    }
    RedisServer server = start(PASSWORD, Role.SERVER, configuration);
    servers.put(server.port(), server);
    return server.port();
  }

  private void startSentinel(int masterPort) {
    List<String> lines = new ArrayList<>();
    if (names == Names.HOSTS) {
      lines.add("sentinel resolve-hostnames yes");
      lines.add("sentinel announce-hostnames yes");
      lines.add("sentinel announce-ip " + names.host);
    }
    lines.add(
        "sentinel monitor "
            + MASTER_NAME
            + " "
            + names.host
            + " "
            + clientPorts.get(masterPort)
            + " 2");
    lines.add("sentinel auth-pass " + MASTER_NAME + " " + PASSWORD);
    lines.add("sentinel down-after-milliseconds " + MASTER_NAME + " 500");
    lines.add("sentinel failover-timeout " + MASTER_NAME + " 3000");
    sentinels.add(start("", Role.SENTINEL, lines));
  }

  private RedisServer start(String password, Role role, List<String> lines) {
    int port = PortAllocator.shared().next();
    int clientPort = certificate.isPresent() ? PortAllocator.shared().next() : port;
    clientPorts.put(port, clientPort);
    List<String> configLines = new ArrayList<>(lines);
    certificate.ifPresent(certificate -> configLines.addAll(tlsSettings(certificate, clientPort)));
    Path serverDirectory = directory.resolve(role + "-" + port);
    RedisServer server =
        new RedisServer(
            new RedisSettings(serverDirectory, port, password, false, role, configLines), time);
    server.start();
    return server;
  }

  private static List<String> tlsSettings(ServerCertificate certificate, int port) {
    return List.of(
        "tls-port " + port,
        "tls-cert-file " + certificate.certificates(),
        "tls-key-file " + certificate.key(),
        "tls-ca-cert-file " + certificate.certificates(),
        "tls-auth-clients no",
        "tls-replication yes",
        "tls-cluster yes");
  }

  private String runCommand(int port, String command) {
    return new InlineRedisClient(port, PASSWORD).run(command);
  }

  private String formatHosts(List<RedisServer> allServers) {
    return String.join(
        ",", allServers.stream().map(it -> names.host + ":" + clientPorts.get(it.port())).toList());
  }

  private void await(BooleanSupplier condition) {
    Eventually.holds("the Redis processes come together", TIMEOUT, condition::getAsBoolean);
  }

  @Override
  public void close() {
    sentinels.forEach(RedisServer::close);
    servers.values().forEach(RedisServer::close);
  }
}
