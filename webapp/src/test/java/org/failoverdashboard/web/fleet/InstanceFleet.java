package org.failoverdashboard.web.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.InlineRedisClient;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.control.LabControlServer;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.web.Programs;

/**
 * Three Liberty instances that share a control database and Redis. They monitor the synchronous
 * cluster {@code orders}, whose policy requires two votes. They start concurrently on an empty
 * database, which also tests the migration lock. All tests in a JVM share them and must leave them
 * healthy.
 */
final class InstanceFleet implements AutoCloseable {
  static final String ORDERS = "orders";
  private static final int FIRST_NETWORK = 101;

  /** Three at once on two cores. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final Path directory = deployment.directory();
  private final Time time = deployment.time();
  private final FleetControlDatabase database =
      deployment.own(new FleetControlDatabase(deployment.startControlDatabase()));
  private final RedisServer redis = deployment.startRedis();

  /** Shared, so that no instance spends its start on generating a certificate. */
  private final Path keyStore =
      CertificateAuthority.in(directory.resolve("authority"))
          .sign("localhost", "dns:localhost")
          .store();

  private final LabCluster orders;
  private final List<FleetInstance> instances = new ArrayList<>();
  private int nextNetwork = FIRST_NETWORK;

  /**
   * @param buildDirectory the build that the instances run: one laid out like {@link
   *     Programs#REPOSITORY}, or a release
   */
  InstanceFleet(Path buildDirectory) {
    LabSpec spec =
        LabSpec.synchronous(
            ORDERS, directory.resolve(ORDERS), "eu-central-1", "us-east-1", "ap-southeast-2");
    orders = deployment.own(LabCluster.start(spec, time));
    deployment.onClose(LabControlServer.start(new Lab(List.of(orders), time), directory, time));
    add("one", buildDirectory);
    add("two", buildDirectory);
    add("three", buildDirectory);
    instances.forEach(instance -> instance.liberty().awaitReady(START_TIMEOUT));
    instances.getFirst().client().postYaml("/api/v1/inventory/import?dry_run=false", inventory());
    awaitHealthy();
  }

  /** Holds the one there is; initialised when the first test asks. */
  private static final class Holder {
    private static final InstanceFleet FLEET = new InstanceFleet(Programs.REPOSITORY);
  }

  static InstanceFleet get() {
    return Holder.FLEET;
  }

  Time time() {
    return time;
  }

  LabCluster orders() {
    return orders;
  }

  FleetControlDatabase database() {
    return database;
  }

  RedisServer redis() {
    return redis;
  }

  /** Everything in Redis is gone. */
  void flushRedis() {
    new InlineRedisClient(redis.port(), Deployment.PASSWORD).run("FLUSHALL");
  }

  /** Counts the views in Redis. There is one per cluster and instance. */
  long countRedisViews() {
    return new InlineRedisClient(redis.port(), Deployment.PASSWORD).countViews();
  }

  List<FleetInstance> instances() {
    return List.copyOf(instances);
  }

  /** All but those. */
  List<FleetInstance> instancesExcept(FleetInstance... excluded) {
    return instances.stream().filter(instance -> !List.of(excluded).contains(instance)).toList();
  }

  /** Starts another instance with its own network, without reconfiguring the others. */
  FleetInstance add(String name) {
    return add(name, Programs.REPOSITORY);
  }

  private FleetInstance add(String name, Path buildDirectory) {
    FleetNetwork network =
        new FleetNetwork(
            nextNetwork++,
            orders,
            database.server().address(),
            new HostPort("127.0.0.1", redis.port()),
            time);
    FleetInstance instance =
        deployment.own(new FleetInstance(name, network, buildDirectory, keyStore, deployment));
    instances.add(instance);
    return instance;
  }

  /** Ends that one for good. */
  void remove(FleetInstance instance) {
    instances.remove(instance);
    instance.close();
  }

  /** Waits for a leader instance and returns it. */
  FleetInstance awaitLeader() {
    return Eventually.value("a leader", Eventually.TIMEOUT, this::currentLeader);
  }

  private Optional<FleetInstance> currentLeader() {
    return database
        .leader()
        .flatMap(name -> instances.stream().filter(it -> it.name().equals(name)).findFirst());
  }

  /**
   * Waits until every instance is running and sees a healthy cluster, and one of them is the
   * leader.
   */
  void awaitHealthy() {
    instances.stream()
        .filter(instance -> !instance.liberty().isRunning())
        .forEach(instance -> instance.liberty().start());
    instances.forEach(instance -> instance.liberty().awaitReady(START_TIMEOUT));
    // What they say may be of the time before a switchover that has just ended.
    Eventually.holds(
        "the old primary to rejoin",
        () -> orders.primary().filter(orders::awaitStreaming).isPresent());
    for (FleetInstance instance : instances) {
      Eventually.holds(
          instance + " to say that " + ORDERS + " is healthy",
          () ->
              instance.hasDiagnosis(ORDERS, "HEALTHY") && !instance.isDegraded("control_database"));
    }
    awaitLeader();
  }

  /** A client that commits about every 10 ms, and has committed once; close it. */
  LabWriter startWriter() {
    LabWriter writer = LabWriter.start(orders, Duration.ofMillis(10), Duration.ofSeconds(2), time);
    Eventually.holds("the first commit", () -> writer.latest().isPresent());
    return writer;
  }

  /** Waits until the newest failover is completed, and another node than that is published. */
  LabNode awaitNewPrimary(LabNode oldPrimary) {
    return awaitNewPrimary(oldPrimary, Eventually.TIMEOUT);
  }

  LabNode awaitNewPrimary(LabNode oldPrimary, Duration limit) {
    Eventually.holds(
        "the end of the failover",
        limit,
        () ->
            !database.primary(ORDERS).equals(oldPrimary.name())
                && database.failoverStates(ORDERS).getLast().equals("COMPLETED"));
    return orders.node(database.primary(ORDERS));
  }

  void awaitWritesOn(LabWriter writer, LabNode node) {
    Eventually.holds(
        "writes on " + node.name(),
        () -> writer.latest().filter(it -> it.node().equals(node.name())).isPresent());
  }

  /** Waits until every running instance shows that node as the primary. */
  void awaitPrimaryOnAllInstances(LabNode primary) {
    instances.stream()
        .filter(it -> it.liberty().isRunning())
        .forEach(it ->
            Eventually.holds(
                it + " to show " + primary.name() + " as the primary",
                () -> it.status(ORDERS).path("primary").asText().equals(primary.name())));
  }

  /** Ends every fault, and waits until all is as it was. */
  void heal() {
    instances.forEach(instance -> instance.network().heal());
    orders.nodes().forEach(node -> node.replicationProxy().heal());
    // A test whose failover was refused leaves no primary, and every later test would time out.
    LabNode primary = orders.node(database.primary(ORDERS));
    if (orders.primary().isEmpty() && !primary.server().isRunning()) {
      primary.server().start();
    }
    awaitHealthy();
  }

  /**
   * Returns the lab's inventory with host names, which each instance resolves to its own proxies.
   */
  private String inventory() {
    ObjectMapper yaml = new YAMLMapper();
    try {
      JsonNode document = yaml.readTree(DemoTopology.yaml(DemoTopology.inventory(List.of(orders))));
      for (JsonNode cluster : document.path("clusters")) {
        ObjectNode policy = ((ObjectNode) cluster).putObject("policy");
        policy.put("profile", "fastest");
        policy.put("observers_required", 2).put("cool_down_ms", 0).put("warm_up_ms", 0);
        for (JsonNode node : cluster.path("nodes")) {
          ((ObjectNode) node).put("host", FleetNetwork.hostOf(node.path("name").asText()));
        }
      }
      return yaml.writeValueAsString(document);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    deployment.close();
  }
}
