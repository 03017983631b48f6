package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Shape.Manual;
import org.failoverdashboard.bench.regions.Sandbox;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.LauncherException;

/** The instances and HAProxy, set up with the commands of the manual. */
final class Installation implements AutoCloseable {
  /** The status of a request that failed or timed out. */
  static final int NO_RESPONSE = 0;

  private final Sandbox sandbox;
  private final List<Host> members;
  private final List<DashboardClient> clients;
  private final Host haproxy;
  private final Channel channel;
  private final FaultLog faults = new FaultLog();
  private final ReadWriteLock inventoryLock = new ReentrantReadWriteLock();
  private String haproxyConfiguration = "";
  private final AtomicLong reloads = new AtomicLong();

  /**
   * @param regions the region of each instance
   */
  Installation(Sandbox sandbox, List<Integer> regions) {
    this.sandbox = sandbox;
    members =
        IntStream.range(0, regions.size())
            .mapToObj(index ->
                new Host(
                    sandbox,
                    "member" + (index + 1),
                    regions.get(index),
                    2 + Collections.frequency(regions.subList(0, index), regions.get(index))))
            .toList();
    clients =
        members.stream()
            .map(member ->
                DashboardClient.of(
                    URI.create("http://" + member.address() + ":9080"), "fault-campaign"))
            .toList();
    haproxy = new Host(sandbox, "haproxy", 4, 2);
    channel = new Channel(() -> sandbox.context().time().now().toEpochMilli());
  }

  void start() {
    haproxy.run("create", haproxy.address(), haproxy.logs().toString());
    for (Host member : members) {
      member.run("create", member.address(), member.logs().toString());
      if (isGroup() && member.equals(members.getFirst())) {
        member.run("failover group create --no-start --address", member.address());
      } else if (isGroup()) {
        await("the earlier members", () -> hasStarted(members.indexOf(member)));
        member.run("join", find("(fd1\\S+)", members.getFirst().run("failover group invite")));
      }
      member.run("start");
    }
    await("the instances", this::isIntact);
  }

  private boolean hasStarted(int count) {
    return members.subList(0, count).stream()
        .noneMatch(member -> get(member, "/health/ready").isMissingNode());
  }

  void protect(List<ClusterServers> clusters) {
    await("the control database", this::commits);
    // Concurrent setups would each try to create the regions and the channel.
    api()
        .postYaml(
            "/api/v1/inventory/import",
            """
            regions:
            - {code: region1, name: Frankfurt, latitude: 50, longitude: 9}
            - {code: region2, name: Virginia, latitude: 39, longitude: -77}
            - {code: region3, name: Oregon, latitude: 46, longitude: -120}
            alerting:
              channels: [{name: on-call, type: webhook, address: "%s"}]
            """
                .formatted(channel.url()));
    Workers.inParallel(clusters, this::setUp);
    haproxyConfiguration = members.getFirst().run("failover haproxy");
    try {
      Files.writeString(haproxy.logs().resolve("haproxy.cfg"), haproxyConfiguration);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    haproxy.run("start-haproxy");
    Stream.concat(members.stream(), clusters.stream().flatMap(it -> it.nodes().stream()))
        .forEach(host -> host.run("flush-disk"));
  }

  private void setUp(ClusterServers cluster) {
    Shape shape = cluster.shape();
    members
        .getFirst()
        .run(
            "setup --automatic on " + shape.durability().setupOptions,
            cluster.nodes().getFirst().address(),
            "--name=" + shape.cluster(),
            "--regions="
                + cluster.nodes().stream()
                    .map(node -> node.address() + "=region" + node.region())
                    .collect(Collectors.joining(",")),
            "--dashboard-addresses=10.0.0.0/16",
            "--client-address=" + haproxy.address());
    String path = "/api/v1/clusters/" + shape.cluster() + "/policy";
    // The cool-down would allow only one failover a minute.
    change(
        path,
        policy -> {
          if (shape.hasTwoSites()) {
            policy.put(
                "other_domains", shape.manual() == Manual.OTHER_DOMAINS ? "manual" : "automatic");
          }
          return policy.put("cool_down_ms", 0).put("observers_required", isGroup() ? 2 : 1);
        });
    cluster.nodes().stream()
        .filter(node -> shape.manual() == Manual.PROMOTION && node.region() == Shape.SECOND_SITE)
        .map(node -> "/api/v1/clusters/" + shape.cluster() + "/nodes/" + node.name())
        .forEach(node -> change(node, it -> it.put("promotion", "manual")));
  }

  void change(String path, UnaryOperator<ObjectNode> edit) {
    await(
        "the change of " + path,
        () -> {
          DashboardClient.Answer current = api().send("GET", path, "");
          return current.body() instanceof ObjectNode object
              && api().replace(path, current.version(), edit.apply(object).toString()).status()
                  < 300;
        });
  }

  /** Whether every instance is ready, and reports its group as protected. */
  boolean isIntact() {
    return members.stream()
        .allMatch(member ->
            !get(member, "/health/ready").isMissingNode()
                && (!isGroup() || get(member, "/api/v1/group").at("/group/tolerant").asBoolean()));
  }

  /** Empty if no instance is known to lead. */
  List<Host> leader() {
    return members(get("/api/v1/instances"), it -> it.path("leads").asBoolean());
  }

  /** Empty unless a group has a known primary. */
  List<Host> controlPrimary() {
    return members(
        get("/api/v1/group").at("/group/members"),
        it -> it.path("role").asText().equals("PRIMARY"));
  }

  /** Whether the control database acknowledges a change. The silence matches no alert. */
  boolean commits() {
    return post(
                "/api/v1/alerting/silences",
                "{\"matching\": {\"subjects\": [\"campaign\"]}, \"minutes\": 1, \"reason\": \"test write\"}")
            .status()
        < 300;
  }

  /** Returns a missing node if the request fails. */
  JsonNode get(Host member, String path) {
    return clients.get(members.indexOf(member)).find(path);
  }

  JsonNode get(String path) {
    return get(steadiestMember(), path);
  }

  DashboardClient.Answer post(String path, String json) {
    try {
      return api().send("POST", path, json);
    } catch (LabException _) {
      return new DashboardClient.Answer(503, "", MissingNode.getInstance());
    }
  }

  /**
   * @param version for If-Match, or empty
   */
  DashboardClient.Answer send(String method, String path, String version, String json) {
    try {
      return version.isEmpty()
          ? api().send(method, path, json)
          : api().sendIfMatch(method, path, version, json);
    } catch (LabException _) {
      return new DashboardClient.Answer(NO_RESPONSE, "", MissingNode.getInstance());
    }
  }

  /**
   * Acquires a lock for an edit. A pruning import lists all clusters, so it would otherwise revert
   * the concurrent edits of other seeds.
   */
  Lock lockInventory(boolean allClusters) {
    Lock lock = allClusters ? inventoryLock.writeLock() : inventoryLock.readLock();
    lock.lock();
    return lock;
  }

  private DashboardClient api() {
    return clients.get(members.indexOf(steadiestMember()));
  }

  Host steadiestMember() {
    return members.stream().min(Comparator.comparing(faults::lastEnd)).orElseThrow();
  }

  void await(String description, BooleanSupplier condition) {
    sandbox.await(description, condition);
  }

  void reloadHaproxy() {
    haproxy.run("reload-haproxy");
    // The old process accepts connections until the new one is ready.
    sandbox.context().pause(Duration.ofSeconds(2));
    reloads.incrementAndGet();
  }

  long reloads() {
    return reloads.get();
  }

  int haproxyPort(String section) {
    return Integer.parseInt(
        find("(?s)listen " + Pattern.quote(section) + "\n.*?bind :(\\d+)", haproxyConfiguration));
  }

  static String find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow(() -> new LauncherException("Expected " + pattern + " in:\n" + text))
        .group(1);
  }

  boolean isGroup() {
    return members.size() > 1;
  }

  List<Host> members() {
    return members;
  }

  private List<Host> members(JsonNode list, Predicate<JsonNode> filter) {
    List<String> names =
        list.valueStream().filter(filter).map(it -> it.path("name").asText()).toList();
    return members.stream().filter(member -> names.contains(member.name())).toList();
  }

  Host haproxy() {
    return haproxy;
  }

  Channel channel() {
    return channel;
  }

  FaultLog faults() {
    return faults;
  }

  @Override
  public void close() {
    channel.close();
    sandbox.run(List.of("remove-hosts"));
  }
}
