package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;

/**
 * The hosts of one cluster that Debian's Patroni fails over, with a real etcd. Each host is a
 * loopback address of its own, so that all have the same ports, as hosts do.
 */
final class PatroniHosts implements AutoCloseable {
  private static final Path PATRONI_BINARY =
      Path.of(System.getProperty("patroni", "/usr/bin/patroni"));
  private static final Path ETCD_BINARY = Path.of("/usr/bin/etcd");
  private static final Path POSTGRES_ROOT = Path.of("/usr/lib/postgresql");
  private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(2);
  private static final String SENDER_STATE_SQL =
      "select state from pg_stat_replication where application_name = '%s'";

  private final Path directory;
  private final Map<String, Object> standbyClusterConfig;
  private final List<String> names;
  private final int port = PortAllocator.shared().next();
  private final int apiPort = PortAllocator.shared().next();
  private final int etcdPort = PortAllocator.shared().next();
  private final int etcdPeerPort = PortAllocator.shared().next();
  private final Map<String, ChildProcess> processes = new LinkedHashMap<>();

  /** Each host's own way to etcd. */
  private final Map<String, FaultProxy> etcdProxies = new HashMap<>();

  PatroniHosts(Path directory, String... names) throws IOException {
    this(directory, Map.of(), names);
  }

  /**
   * @param standbyClusterConfig whom its leader follows, as Patroni takes it; empty for a main
   *     cluster
   * @param names each a letter and a digit
   */
  PatroniHosts(Path directory, Map<String, Object> standbyClusterConfig, String... names)
      throws IOException {
    this.directory = directory;
    this.standbyClusterConfig = standbyClusterConfig;
    this.names = List.of(names);
    startEtcd();
    for (String name : names) {
      HostPort etcd = new HostPort("127.0.0.1", etcdPort);
      etcdProxies.put(name, FaultProxy.forClients(etcd, new SystemTime()));
      start(name);
    }
  }

  void startEtcd() throws IOException {
    String client = "http://127.0.0.1:" + etcdPort;
    String peerUrl = "http://127.0.0.1:" + etcdPeerPort;
    run(
        "etcd",
        List.of(
            ETCD_BINARY.toString(),
            "--name=one",
            "--data-dir=" + directory.resolve("etcd").resolve("data"),
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=one=" + peerUrl));
  }

  /** From now on that is wrong with its way to etcd. */
  void setEtcdLinkFault(String name, LinkFault fault) {
    Objects.requireNonNull(etcdProxies.get(name)).fault(fault);
  }

  /** Whether this machine has Debian's packages patroni, etcd-server and postgresql. */
  static boolean isInstalled() {
    return Stream.of(PATRONI_BINARY, ETCD_BINARY, POSTGRES_ROOT).allMatch(Files::exists);
  }

  List<String> names() {
    return names;
  }

  int port() {
    return port;
  }

  /** Whether it follows another cluster. */
  boolean isStandbyCluster() {
    return fetchClusterStatus().stream()
        .flatMap(status -> status.path("members").valueStream())
        .anyMatch(member -> member.path("role").asText().equals("standby_leader"));
  }

  /** What Patroni itself knows: on any of them. */
  Optional<JsonNode> fetchClusterStatus() {
    for (String name : names) {
      try (InputStream response = uri(name, "/cluster").toURL().openStream()) {
        return Optional.of(new ObjectMapper().readTree(response));
      } catch (IOException next) {
        // Another one knows as well.
      }
    }
    return Optional.empty();
  }

  /** Returns the running members with the leader first, or an empty list if there is no leader. */
  List<String> runningMembers() {
    List<JsonNode> members =
        fetchClusterStatus().stream()
            .flatMap(status -> status.path("members").valueStream())
            .toList();
    return members.stream().noneMatch(PatroniHosts::isLeader)
        ? List.of()
        : members.stream()
            .filter(it -> List.of("running", "streaming").contains(it.path("state").asText()))
            .sorted(Comparator.comparing((JsonNode it) -> !isLeader(it)))
            .map(it -> it.path("name").asText())
            .toList();
  }

  /**
   * Waits until all members run and every replica has caught up. Patroni reports a new replica as
   * running before its slot exists. PostgreSQL retries after 5 s, and until then Patroni can refuse
   * the replica as a lagging candidate.
   */
  void awaitReplication() {
    Eventually.holds("all of " + names + " replicate", REPLICATION_TIMEOUT, this::isReplicating);
  }

  private boolean isReplicating() {
    List<String> members = runningMembers();
    return members.size() == names.size()
        && members.stream()
            .skip(1)
            .map(replica -> query(members.getFirst(), SENDER_STATE_SQL.formatted(replica)))
            .allMatch("streaming"::equals);
  }

  private static boolean isLeader(JsonNode member) {
    return member.path("role").asText().endsWith("leader");
  }

  /** Whether Patroni's automatic failover is paused. */
  boolean isPaused() {
    return fetchClusterStatus().filter(status -> status.path("pause").asBoolean()).isPresent();
  }

  /** That one alone confirms commits; empty while there is none. */
  Optional<String> synchronousStandby() {
    return fetchClusterStatus().stream()
        .flatMap(status -> status.path("members").valueStream())
        .filter(member -> member.path("role").asText().equals("sync_standby"))
        .map(member -> member.path("name").asText())
        .findFirst();
  }

  /** Asks one of them as {@code patronictl} does. */
  void sendRequest(String name, String method, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri(name, path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
  }

  /** Runs {@code patronictl edit-config}, which needs etcd and no Patroni. */
  void editConfig(String... settings) throws IOException, InterruptedException {
    String file = memberDirectory(names.getFirst()).resolve("patroni.yml").toString();
    List<String> command =
        new ArrayList<>(
            List.of(PATRONI_BINARY + "ctl", "-c", file, "edit-config", "--force", "--quiet"));
    Stream.of(settings).forEach(setting -> command.add("--set=" + setting));
    Process patronictl = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(patronictl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(patronictl.waitFor()).as(output).isZero();
  }

  URI uri(String name, String path) {
    return URI.create("http://%s:%d%s".formatted(host(name), apiPort, path));
  }

  /** Returns the URL template as users enter it in the inventory. */
  String apiUrlTemplate() {
    return "http://{host}:" + apiPort;
  }

  static String host(String name) {
    return "127.0.0.1" + name.substring(1);
  }

  /** Returns a URL that connects to the writable node of any of these clusters. */
  static String jdbcUrl(PatroniHosts... clusters) {
    return "jdbc:postgresql://%s/postgres?user=postgres&password=x&targetServerType=primary&connectTimeout=2&socketTimeout=5&loginTimeout=3"
        .formatted(
            Stream.of(clusters)
                .flatMap(cluster -> cluster.names.stream().map(cluster::serverAddress))
                .collect(Collectors.joining(",")));
  }

  String serverAddress(String name) {
    return host(name) + ":" + port;
  }

  void start(String name) throws IOException {
    Path file = memberDirectory(name).resolve("patroni.yml");
    // JSON is YAML.
    new ObjectMapper().writeValue(file.toFile(), settings(name));
    run(name, List.of(PATRONI_BINARY.toString(), file.toString()));
  }

  /** What runs there owns it. */
  private Path memberDirectory(String name) throws IOException {
    Path memberDirectory = directory.resolve(name);
    if (!Files.exists(memberDirectory)) {
      ProcessUser.detect().chown(Files.createDirectory(memberDirectory));
    }
    return memberDirectory;
  }

  private void run(String name, List<String> command) throws IOException {
    Path memberDirectory = memberDirectory(name);
    Map<String, String> environment =
        Map.of("HOME", memberDirectory.toString(), "LC_ALL", "C.UTF-8", "PATH", "/usr/bin:/bin");
    processes.put(
        name,
        ChildProcess.start(
            ProcessUser.detect(),
            command,
            environment,
            memberDirectory,
            directory.resolve(name + ".log")));
  }

  private Map<String, Object> settings(String name) throws IOException {
    List<String> hbaLines =
        List.of(
            "local all all trust",
            "host all all 127.0.0.0/8 trust",
            "host replication all 127.0.0.0/8 trust");
    String server = serverAddress(name);
    String apiAddress = host(name) + ":" + apiPort;
    return Map.of(
        "scope",
        "lab",
        "name",
        name,
        "restapi",
        Map.of("listen", apiAddress, "connect_address", apiAddress),
        "etcd3",
        Map.of("proxy", "http://" + Objects.requireNonNull(etcdProxies.get(name)).address()),
        "bootstrap",
        Map.of(
            "dcs",
            dynamicConfig(),
            "initdb",
            List.of(Map.of("encoding", "UTF8"), "data-checksums")),
        "postgresql",
        Map.of(
            "listen",
            server,
            "connect_address",
            server,
            "data_dir",
            memberDirectory(name).resolve("data").toString(),
            "bin_dir",
            binDirectory().toString(),
            "pgpass",
            memberDirectory(name).resolve("pgpass").toString(),
            "pg_hba",
            hbaLines,
            "authentication",
            Map.of(
                "superuser", Map.of("username", "postgres", "password", "x"),
                "replication", Map.of("username", "repl", "password", "x")),
            "parameters",
            Map.of("unix_socket_directories", memberDirectory(name).toString())));
  }

  private Map<String, Object> dynamicConfig() {
    Map<String, Object> config =
        new HashMap<>(
            Map.of(
                "ttl",
                20,
                "loop_wait",
                2,
                "retry_timeout",
                5,
                "postgresql",
                Map.of("use_pg_rewind", true, "parameters", Map.of("wal_log_hints", "on"))));
    if (!standbyClusterConfig.isEmpty()) {
      config.put("standby_cluster", standbyClusterConfig);
    }
    return config;
  }

  private static Path binDirectory() throws IOException {
    try (Stream<Path> versions = Files.list(POSTGRES_ROOT)) {
      return versions.sorted().toList().getLast().resolve("bin");
    }
  }

  /** Returns the first value of a query; empty if the server is unavailable. */
  String query(String name, String sql) {
    String url =
        "jdbc:postgresql://" + serverAddress(name) + "/postgres?user=postgres&loginTimeout=5";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? row.getString(1) : "";
    } catch (SQLException unavailable) {
      return "";
    }
  }

  /** Suspends a server process, and returns the action that resumes it. */
  Runnable suspend(String name, String backendType) {
    String pid =
        query(name, "select pid from pg_stat_activity where backend_type = '" + backendType + "'");
    ProcessHandle process = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    Signal.STOP.sendTo(process);
    return () -> Signal.CONT.sendTo(process);
  }

  /** As if its host lost power. */
  void kill(String name) throws IOException {
    ChildProcess patroni = processes.remove(name);
    if (patroni != null) {
      patroni.killTree();
    }
    killServer(name);
  }

  /** Patroni's server is no child of it. */
  private void killServer(String name) throws IOException {
    Path file = memberDirectory(name).resolve("data").resolve("postmaster.pid");
    if (Files.exists(file)) {
      long pid = Long.parseLong(Files.readAllLines(file).getFirst().strip());
      ProcessHandle.of(pid)
          .filter(it -> it.info().command().filter(c -> c.endsWith("postgres")).isPresent())
          .ifPresent(ProcessHandle::destroyForcibly);
      Files.delete(file);
    }
  }

  @Override
  public void close() throws IOException {
    processes.values().forEach(process -> process.signal(Signal.TERM));
    for (ChildProcess process : processes.values()) {
      if (!process.awaitExit(Duration.ofSeconds(20))) {
        process.killTree();
      }
    }
    for (String name : names) {
      killServer(name);
    }
    etcdProxies.values().forEach(FaultProxy::close);
  }
}
