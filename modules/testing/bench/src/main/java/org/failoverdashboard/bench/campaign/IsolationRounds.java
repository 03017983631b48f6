package org.failoverdashboard.bench.campaign;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.campaign.IsolationPlan.Freeze;
import org.failoverdashboard.bench.campaign.IsolationVerdict.Fork;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.CommandContext;

/** Isolates the primary's site under load, round after round, so that the sites take turns. */
final class IsolationRounds {
  private static final String PART = "isolate";
  private static final int CLIENTS = 8;
  private static final int RESUME_TARGET_MILLIS = 15_000;
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Gives the old primary time to acknowledge a commit beside the new one. */
  private static final Duration OVERLAP_WAIT = Duration.ofSeconds(1);

  /** Every rewind copies all retained WAL. */
  private static final long RETAINED_WAL_BYTES = 96 << 20;

  /**
   * @param site the isolated one
   * @param leaderSite before the isolation, like {@code controlSite}; 0 if unknown
   * @param unhealed what was still wrong at the timeout after the isolation; normally empty
   */
  record Result(
      int round,
      String plan,
      int site,
      int leaderSite,
      int controlSite,
      long seconds,
      IsolationVerdict verdict,
      String unhealed) {
    List<String> failures() {
      return unhealed.isEmpty()
          ? verdict.failures()
          : Stream.concat(
                  verdict.failures().stream(), Stream.of("the cluster did not heal: " + unhealed))
              .toList();
    }

    boolean isSlow() {
      return verdict.resumeMillis() > RESUME_TARGET_MILLIS;
    }

    String describe() {
      return String.format(
          Locale.ROOT,
          "round %d (%d s): site %d isolated, leader in %d, control primary in %d, %s: %d of %d rows and %d bytes lost, gap %.1f s, writes after %.1f s",
          round,
          seconds,
          site,
          leaderSite,
          controlSite,
          plan,
          verdict.lostRows(),
          verdict.commits(),
          verdict.lostBytes(),
          verdict.gapMillis() / 1e3,
          verdict.resumeMillis() / 1e3);
    }
  }

  private final GatedCluster cluster;
  private final CommandContext context;
  private final int seed;

  IsolationRounds(GatedCluster cluster, int seed) {
    this.cluster = cluster;
    this.seed = seed;
    context = cluster.context();
  }

  /** Stops early if the cluster does not heal. */
  void play(int firstRound, int rounds, Consumer<Result> results) {
    // In production, instances do not wait for a processor behind the servers.
    cluster.installation().members().forEach(member -> member.run("set-nice -15"));
    cluster.retainWal(RETAINED_WAL_BYTES);
    cluster.setGoal(Goal.BOUNDED);
    for (int round = firstRound; round < firstRound + rounds; round++) {
      Result result = play(round);
      results.accept(result);
      context
          .console()
          .print(
              (result.failures().isEmpty() ? "passed " : "FAILED ")
                  + result.describe()
                  + result.failures().stream()
                      .map(it -> "\n  " + it)
                      .collect(Collectors.joining()));
      if (!result.unhealed().isEmpty()) {
        return;
      }
    }
  }

  private Result play(int round) {
    IsolationPlan plan = IsolationPlan.of(seed, round);
    Instant start = context.time().now();
    Timeline timeline = new Timeline();
    List<LogTail> logs = cluster.nodes().stream().map(it -> new LogTail(it.serverLog())).toList();
    Host old = cluster.primary();
    cluster.clearRows();
    int oldTimeline = timelineOf(cluster.sql());
    int leaderSite = siteOf(cluster.installation().leader());
    int controlSite = siteOf(cluster.installation().controlPrimary());
    List<LoadClients> others =
        cluster.standbys().stream()
            .map(node -> LoadClients.start(node, 1, IsolationPlan.LIGHT_LOAD))
            .toList();
    LoadClients clients = LoadClients.start(old, CLIENTS, plan.traffic().before).awaitCommit();
    context.pause(plan.delay());

    timeline.add(context.time().now().toEpochMilli(), "FAULT", "isolation of " + old.name());
    long isolatedNanos = context.time().nanoTime();
    boolean failedOver = isolate(plan, clients, others);
    timeline.add(context.time().now().toEpochMilli(), "FAULT", "end of the isolation");
    clients.change(IsolationPlan.LIGHT_LOAD);
    String unhealed = heal(old);

    List<Commit> commits = new ArrayList<>(clients.stop());
    others.forEach(it -> commits.addAll(it.stop()));
    IsolationVerdict verdict =
        failedOver && !cluster.primary().equals(old)
            ? IsolationVerdict.of(
                commits, old.name(), isolatedNanos, fork(oldTimeline), GatedCluster.LIMIT_BYTES)
            : IsolationVerdict.inconclusive(
                commits, "no other node took over during the isolation");
    long seconds = Duration.between(start, context.time().now()).toSeconds();
    Result result =
        new Result(
            round,
            plan.toString(),
            old.region(),
            leaderSite,
            controlSite,
            seconds,
            verdict,
            unhealed);
    for (int i = 0; i < logs.size(); i++) {
      timeline.addServerLog(cluster.nodes().get(i), logs.get(i).read());
    }
    if (unhealed.isEmpty()) {
      cluster.claims().eventsSince(start.toEpochMilli()).forEach(timeline::addEvent);
    }
    timeline.write(
        cluster.sandbox().logs().resolve("round-" + round + ".txt"), List.of(result.describe()));
    return result;
  }

  /** Returns whether another node acknowledged a commit. */
  private boolean isolate(IsolationPlan plan, LoadClients clients, List<LoadClients> others) {
    BooleanSupplier resumed = () -> others.stream().anyMatch(LoadClients::hasCommitted);
    cluster.primary().run("isolate-site");
    clients.change(plan.traffic().during);
    Freeze freeze = plan.freeze();
    if (freeze != null) {
      List<BooleanSupplier> steps =
          cluster.standbys().stream()
              .map(node -> freeze.end().watch(node, cluster.servers().shape()))
              .toList();
      context.pause(freeze.delay());
      cluster.gateMember().run("signal-instance STOP");
      context.await(
          FAILOVER_TIMEOUT,
          POLL_INTERVAL,
          () -> steps.stream().anyMatch(BooleanSupplier::getAsBoolean) || resumed.getAsBoolean());
      cluster.gateMember().run("signal-instance CONT");
    }
    boolean failedOver = context.await(FAILOVER_TIMEOUT, POLL_INTERVAL, resumed);
    context.pause(OVERLAP_WAIT);
    return failedOver;
  }

  /** The rewinds are not measured, and would take most of the round over the delayed link. */
  private String heal(Host old) {
    cluster.sandbox().run(List.of("node-delay", "off"));
    old.run("reconnect-site");
    String problem = cluster.awaitReady();
    cluster.sandbox().run(List.of("node-delay", "on"));
    return problem;
  }

  private Fork fork(int oldTimeline) {
    SqlClient sql = cluster.sql();
    String history =
        sql.text("select pg_read_file('pg_wal/%08X.history')".formatted(timelineOf(sql)));
    return new Fork(
        sql.number(
            "select ('%s'::pg_lsn - '0/0')::bigint"
                .formatted(Installation.find("(?m)^" + oldTimeline + "\t(\\S+)", history))),
        // A promoted server keeps this value.
        sql.number("select (pg_last_wal_receive_lsn() - '0/0')::bigint"),
        cluster.storedIds());
  }

  private static int timelineOf(SqlClient primary) {
    return Integer.parseInt(
        primary.text("select left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)"), 16);
  }

  private static int siteOf(List<Host> member) {
    return member.isEmpty() ? 0 : member.getFirst().region();
  }

  static void summarize(List<Result> results, Measurements measurements) {
    if (results.isEmpty()) {
      return;
    }
    measurements.recordValue(PART, "rounds", results.size(), "");
    measurements.expectZero(
        PART, "failed rounds", results.stream().filter(it -> !it.failures().isEmpty()).count());
    List<IsolationVerdict> failovers =
        results.stream().map(Result::verdict).filter(it -> !Double.isNaN(it.gapMillis())).toList();
    if (failovers.isEmpty()) {
      return;
    }
    double[] resumes =
        failovers.stream().mapToDouble(IsolationVerdict::resumeMillis).sorted().toArray();
    measurements.recordValue(
        PART,
        "largest loss (the limit is " + GatedCluster.LIMIT_BYTES + ")",
        failovers.stream().mapToDouble(IsolationVerdict::lostBytes).max().orElseThrow(),
        "bytes");
    measurements.recordValue(
        PART,
        "smallest gap between the primaries",
        failovers.stream().mapToDouble(IsolationVerdict::gapMillis).min().orElseThrow(),
        "ms");
    measurements.recordValue(PART, "writes resume, median", resumes[resumes.length / 2], "ms");
    measurements.recordWithLimit(
        PART, "writes resume, worst", resumes[resumes.length - 1], "ms", RESUME_TARGET_MILLIS);
  }

  static String listSlowRounds(List<Result> results) {
    return results.stream()
        .filter(Result::isSlow)
        .map(it -> "Slow " + it.describe() + "\n")
        .collect(Collectors.joining());
  }
}
