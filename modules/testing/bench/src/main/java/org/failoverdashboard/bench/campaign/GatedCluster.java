package org.failoverdashboard.bench.campaign;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Shape.Durability;
import org.failoverdashboard.bench.campaign.Shape.Manual;
import org.failoverdashboard.bench.regions.PacketDelay;
import org.failoverdashboard.bench.regions.Sandbox;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * The cluster of {@code bench loss-limit}. It has two nodes in each of two sites, so every primary
 * has a local and a distant standby.
 */
final class GatedCluster {
  static final long LIMIT_BYTES = 4 << 20;

  private static final String GATE = "failover-dashboard: gate ";
  private static final Pattern QUOTED_NAME = Pattern.compile("\"([^\"]+)\"");
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(6);

  private final Sandbox sandbox;
  private final Installation installation;
  private final ClusterServers servers;
  private final Claims claims;
  private Goal goal = Goal.NODE;
  private long limitBytes;
  private Host primary;

  private GatedCluster(Sandbox sandbox, Installation installation, ClusterServers servers) {
    this.sandbox = sandbox;
    this.installation = installation;
    this.servers = servers;
    claims = new Claims(installation, servers.shape().cluster());
    primary = servers.nodes().getFirst();
  }

  static GatedCluster install(Sandbox sandbox, Installation installation, int version) {
    Shape shape =
        new Shape(
            1, version, List.of(1, 1, 2, 2), Durability.NODE_OR_CONTINUE, Set.of(), Manual.NONE);
    sandbox.run(List.of("prepare-for-gates"));
    List<ClusterServers> clusters = new CopyOnWriteArrayList<>();
    Workers.inParallel(
        List.<Runnable>of(installation::start, () -> clusters.add(installServers(sandbox, shape))),
        Runnable::run);
    // In production, host checks use the processors of other machines.
    sandbox.run(List.of("suspend-host-checks"));
    // Setup is not measured, and takes many round trips.
    installation.protect(clusters);
    PacketDelay.start(List.of(90, 140, 65));
    sandbox.run(List.of("delay"));
    return new GatedCluster(sandbox, installation, clusters.getFirst());
  }

  private static ClusterServers installServers(Sandbox sandbox, Shape shape) {
    ClusterServers servers = ClusterServers.install(sandbox, shape, 1);
    servers.nodes().forEach(node -> node.run("enable-tls"));
    // External storage is not compressed, so a row's size determines its WAL.
    ClusterServers.sql(servers.nodes().getFirst())
        .execute(
            "alter role app connection limit -1",
            "alter table ledger add padding text",
            "alter table ledger alter padding set storage external");
    return servers;
  }

  /** Returns when the goal is in effect, with the default limit if it has one. */
  void setGoal(Goal newGoal) {
    setGoal(newGoal, newGoal == Goal.BOUNDED ? LIMIT_BYTES : 0);
  }

  void setGoal(Goal newGoal, long newLimitBytes) {
    goal = newGoal;
    limitBytes = newLimitBytes;
    installation.change(
        claims.path("policy"),
        policy -> policy.put("synchronous_goal", goal.word()).put("max_loss_bytes", limitBytes));
    requireReady();
  }

  void retainWal(long bytes) {
    installation.change(claims.path("policy"), policy -> policy.put("wal_retention_bytes", bytes));
  }

  void requireReady() {
    String problem = awaitReady();
    if (!problem.isEmpty()) {
      throw new LauncherException(
          "The goal %s did not take effect, because %s. See the logs in %s"
              .formatted(goal.word(), problem, sandbox.logs()));
    }
  }

  /** Waits for the standbys, the goal and the instances. Returns what is wrong at the timeout. */
  String awaitReady() {
    AtomicReference<String> problem = new AtomicReference<>("");
    context()
        .await(
            READY_TIMEOUT,
            sandbox.pollInterval(),
            () -> {
              problem.set(findProblem());
              return "".equals(problem.get());
            });
    return String.valueOf(problem.get());
  }

  private String findProblem() {
    List<Sender> senders = new CopyOnWriteArrayList<>();
    List<Host> sources = nodes().stream().filter(node -> readSenders(node, senders)).toList();
    if (sources.size() != 1) {
      return "standbys stream from " + names(sources) + "; " + claims.problem();
    }
    primary = sources.getFirst();
    List<String> streaming = senders.stream().map(Sender::name).toList();
    if (!streaming.containsAll(names(standbys()))) {
      return "only " + streaming + " stream from " + primary.name() + "; " + claims.problem();
    }
    String setting = senders.getFirst().setting();
    if (!meetsGoal(setting)) {
      return "synchronous_standby_names is " + setting;
    }
    if (listedNames(setting)
        .filter(it -> it.startsWith(GATE))
        .anyMatch(it -> !streaming.contains(it))) {
      return "no gate confirms WAL";
    }
    if (!senders.stream().allMatch(Sender::tls)) {
      return "pg_stat_ssl shows a replication connection without TLS: " + senders;
    }
    return installation.isIntact()
        ? claims.problem()
        : "an instance is not ready, or the group is not protected";
  }

  /** A WAL sender whose client has confirmed a position, and the server's standby list. */
  private record Sender(String name, boolean tls, String setting) {}

  /** Returns whether the node is a primary with such senders. */
  private static boolean readSenders(Host node, List<Sender> senders) {
    int before = senders.size();
    Workers.inSession(
        ClusterServers.url(node),
        connection ->
            senders.addAll(
                Sql.list(
                    connection,
                    """
                    select application_name, ssl, current_setting('synchronous_standby_names')
                    from pg_stat_replication join pg_stat_ssl using (pid)
                    where state = 'streaming' and flush_lsn is not null and not pg_is_in_recovery()
                    """,
                    row -> new Sender(row.getString(1), row.getBoolean(2), row.getString(3)))));
    return senders.size() > before;
  }

  private boolean meetsGoal(String setting) {
    List<String> all = names(standbys());
    List<String> distant =
        names(standbys().stream().filter(it -> it.region() != primary.region()).toList());
    boolean gated = goal == Goal.BOUNDED;
    return setting.startsWith(gated ? "ANY 2" : "ANY 1")
        && setting.contains(gated ? GATE + limitBytes + " " : GATE) == gated
        && listedNames(setting)
            .filter(all::contains)
            .collect(Collectors.toSet())
            .equals(Set.copyOf(goal == Goal.REGION ? distant : all));
  }

  private static Stream<String> listedNames(String setting) {
    return QUOTED_NAME.matcher(setting).results().map(it -> it.group(1));
  }

  /** Keeps the table, and the WAL that a rewind reads, from growing with each measurement. */
  void clearRows() {
    sql().execute("truncate ledger");
    nodes().forEach(node -> ClusterServers.sql(node).execute("checkpoint"));
  }

  Set<Long> storedIds() {
    return servers.storedIds(primary.name());
  }

  /** The primary at the last wait for readiness. */
  Host primary() {
    return primary;
  }

  List<Host> standbys() {
    return nodes().stream().filter(node -> !node.equals(primary)).toList();
  }

  /** The member in the primary's site, which is the only one that may run the gate. */
  Host gateMember() {
    return installation.members().get(primary.region() - 1);
  }

  SqlClient sql() {
    return ClusterServers.sql(primary);
  }

  List<Host> nodes() {
    return servers.nodes();
  }

  ClusterServers servers() {
    return servers;
  }

  Claims claims() {
    return claims;
  }

  Installation installation() {
    return installation;
  }

  Sandbox sandbox() {
    return sandbox;
  }

  CommandContext context() {
    return sandbox.context();
  }

  private static List<String> names(List<Host> hosts) {
    return hosts.stream().map(Host::name).toList();
  }
}
