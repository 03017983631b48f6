package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Feeds real samplers with the probes of three regions. Each cluster has its primary in r3. */
final class ModelNetwork {
  static final double NO_RESPONSE = Double.POSITIVE_INFINITY;
  static final double REFUSED = Double.NEGATIVE_INFINITY;
  private static final int STEP_MS = 500;

  /** An instance such as {@code i1}, or a node such as {@code c0-r1}. */
  record Host(String name) {
    String region() {
      return "r" + name.charAt(name.length() - 1);
    }
  }

  /** Returns the milliseconds that are added to one round trip. */
  interface Fault {
    Fault NONE = (_, _) -> 0;

    double delay(Host from, Host to);
  }

  final Random random;
  final List<Cluster> clusters;
  final Map<Host, LinkSampler> samplers = new LinkedHashMap<>();
  final Map<Host, LinkSampler.Report> reports = new LinkedHashMap<>();
  long walBytesPerStep = 200;

  /** The bytes per step that the stream to a standby can carry. */
  ToDoubleFunction<Host> bandwidth = _ -> Double.MAX_VALUE;

  /** How long an instance pauses at the start of a step. */
  ToDoubleFunction<Host> pauseMs = _ -> 0;

  String synchronousStandbyNames = "ANY 1 (*)";
  LagCause lagCause = LagCause.UNKNOWN;
  boolean slowFlush;
  boolean streaming = true;
  private final Map<Host, List<ClusterObservations>> observations = new HashMap<>();
  private final Map<String, ServerState.Sender> senders = new HashMap<>();
  private long nowMs;
  private long position;

  ModelNetwork(long seed, int clusterCount, String... instances) {
    random = new Random(seed);
    clusters = IntStream.range(0, clusterCount).mapToObj(ModelNetwork::cluster).toList();
    Stream.of(instances).forEach(name -> samplers.put(new Host(name), new LinkSampler(name, null)));
  }

  /** Returns three instances and two clusters that have been healthy for long enough to trust. */
  static ModelNetwork warmedUp(long seed, long walBytesPerStep) {
    ModelNetwork network = new ModelNetwork(seed, 2, "i1", "i2", "i3");
    network.walBytesPerStep = walBytesPerStep;
    network.run(70, Fault.NONE);
    return network;
  }

  static Fault onLinksOf(String region, double delay) {
    return (from, to) -> crosses(region, from, to) ? delay : 0;
  }

  static boolean crosses(String region, Host from, Host to) {
    return from.region().equals(region) != to.region().equals(region);
  }

  /** Loses this share of the packets in each direction on the region's links. */
  Fault loss(String region, double share) {
    return (from, to) -> {
      double delay = 0;
      while (crosses(region, from, to) && random.nextDouble() > Math.pow(1 - share, 2)) {
        delay = 2 * delay + 300;
      }
      return delay > 1_500 ? NO_RESPONSE : delay;
    };
  }

  /** Returns every location that was reported meanwhile. */
  Set<String> run(int seconds, Fault fault) {
    Set<String> located = new TreeSet<>();
    for (int step = 0; step < seconds * 1000 / STEP_MS; step++) {
      nowMs += STEP_MS;
      position += walBytesPerStep;
      clusters.forEach(cluster -> replicate(cluster, fault));
      samplers.forEach((instance, sampler) -> {
        long paused = (long) pauseMs.applyAsDouble(instance);
        for (long ms = paused; ms < STEP_MS; ms += 10) {
          sampler.pauses().tick((nowMs + ms) * 1_000_000);
        }
        List<ClusterObservations> all =
            clusters.stream()
                .map(it ->
                    withTestWrite(
                        probe(instance, it, (from, to) -> paused + fault.delay(from, to))))
                .toList();
        observations.put(instance, all);
        all.forEach(sampler::observe);
        if (nowMs % LinkSampler.INTERVAL.toMillis() == 0) {
          reports.put(
              instance, sampler.closeInterval(all, lagCauses(), (nowMs + STEP_MS) * 1_000_000));
        }
      });
      located.addAll(located());
    }
    return located;
  }

  NetworkMeasurements measurements() {
    return NetworkMeasurements.of(
        reports.values().stream().flatMap(it -> it.measurements().stream()).toList(),
        leaderReport().streams());
  }

  EvacuationAdvisor advisor() {
    return new EvacuationAdvisor(measurements(), leaderReport().commits());
  }

  List<ClusterObservations> observations() {
    return observations.get(leader());
  }

  Degradation degradation() {
    return new FaultDescriber(observations(), advisor())
        .describe(FaultLocator.locate(measurements(), Set.of()).getFirst())
        .degradation();
  }

  RecoveryStatus statusOf(FaultLocation location) {
    return new RecoveryCheck(measurements(), observations()).statusOf(location);
  }

  void restartInstances() {
    samplers.replaceAll((instance, _) -> {
      LinkSampler restarted = new LinkSampler(instance.name(), instance.region());
      restarted.restore(reports.get(instance).baselines());
      return restarted;
    });
  }

  private Host leader() {
    return samplers.keySet().iterator().next();
  }

  private LinkSampler.Report leaderReport() {
    return reports.getOrDefault(leader(), LinkSampler.Report.EMPTY);
  }

  private Map<NodeId, LagCause> lagCauses() {
    return clusters.stream()
        .flatMap(it -> it.nodes().stream())
        .collect(Collectors.toMap(Node::id, _ -> lagCause));
  }

  private ClusterObservations withTestWrite(ClusterObservations cluster) {
    return cluster
        .primary()
        .flatMap(NodeObservations::current)
        .map(primary -> {
          Duration took =
              primary.senders().stream()
                  .flatMap(it -> Stream.ofNullable(it.writeLag()))
                  .sorted()
                  .limit(SynchronousSetting.of(synchronousStandbyNames).needed())
                  .reduce(Duration.ZERO, (_, later) -> later)
                  .plus(primary.roundTrip());
          return cluster.withWriteCheck(
              cluster.cluster().primary(),
              new WriteCheck(nowMs * 1_000_000 + took.toNanos(), new WriteCheck.Accepted(took)));
        })
        .orElse(cluster);
  }

  List<String> located() {
    return FaultLocator.locate(measurements(), Set.of()).stream()
        .map(it -> it.location().label())
        .toList();
  }

  private void replicate(Cluster cluster, Fault fault) {
    Lsn sent = new Lsn(position);
    for (Node standby : cluster.nodes().subList(1, 3)) {
      Duration lag = roundTrip(new Host(cluster.nodes().getFirst().name()), standby, fault);
      senders.compute(
          standby.name(),
          (name, before) -> {
            long backlog = sent.bytesAheadOf(before == null ? Lsn.ZERO : before.written());
            long queued =
                lag == null
                    ? backlog
                    : (long) Math.max(0, backlog - bandwidth.applyAsDouble(new Host(name)));
            Lsn written = new Lsn(position - queued);
            Lsn flushed = slowFlush ? before.written() : written;
            return new ServerState.Sender(
                name,
                "streaming",
                "quorum",
                sent,
                written,
                flushed,
                flushed,
                lag == null ? null : lag.plusMillis(queued * STEP_MS / walBytesPerStep));
          });
    }
  }

  private ClusterObservations probe(Host instance, Cluster cluster, Fault fault) {
    return new ClusterObservations(
        cluster,
        cluster.nodes().stream()
            .map(node -> {
              Duration roundTrip = roundTrip(instance, node, fault);
              ProbeResult result =
                  roundTrip == null
                      ? new ProbeResult.Failed(
                          fault.delay(instance, new Host(node.name())) == REFUSED
                              ? FailureKind.REFUSED
                              : FailureKind.TIMED_OUT,
                          "failed")
                      : new ProbeResult.Answered(state(cluster, node, roundTrip));
              return NodeObservations.none(node)
                  .after(
                      new Observation(
                          node.id(), instance.name(), Instant.EPOCH, nowMs * 1_000_000, result));
            })
            .toList());
  }

  private @Nullable Duration roundTrip(Host from, Node to, Fault fault) {
    double ms =
        (from.region().equals(to.region()) ? 1 : 90)
            + random.nextInt(4)
            + fault.delay(from, new Host(to.name()));
    return Double.isInfinite(ms) ? null : Duration.ofMillis((long) ms);
  }

  private ServerState state(Cluster cluster, Node node, Duration roundTrip) {
    boolean standby = !node.id().equals(cluster.primary());
    Lsn lsn = new Lsn(position);
    List<ServerState.Sender> streams =
        standby || !streaming
            ? List.of()
            : cluster.nodes().stream().skip(1).map(it -> senders.get(it.name())).toList();
    return ServerStates.state(
        standby,
        lsn,
        it -> {
          it.senders = streams;
          it.standbyNames = synchronousStandbyNames;
          it.roundTrip = roundTrip;
        });
  }

  private static Node node(int cluster, int region) {
    HostPort address = new HostPort("c" + cluster + "-r" + region, 5432);
    return NodeFixtures.node(new UUID(cluster, region), address.host(), "r" + region, address);
  }

  private static Cluster cluster(int number) {
    List<Node> nodes = Stream.of(3, 1, 2).map(region -> node(number, region)).toList();
    return new Cluster(
        new ClusterId(new UUID(number, 0)),
        "c" + number,
        Policy.DEFAULT,
        nodes,
        1,
        nodes.getFirst().id(),
        false,
        1);
  }
}
