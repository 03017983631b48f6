package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.web.access.Staff;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.failoverdashboard.web.system.WebhookInbox;

/** Provides one of everything that a form can change, and changes it as another user would. */
final class FormFixture implements AutoCloseable {
  /** An administrator who submits the forms, so that the audit log identifies their changes. */
  static final String USER = "form.admin";

  static final String PRIMARY = "spare-eu-west-1";
  static final String STANDBY = "spare-us-west-2";

  private static final String NODE =
      "{name: %s, region: %s, role: %s, host: 127.0.0.1, port: %d, user: %s, password: '%s'}";

  final int unusedPort = PortAllocator.shared().next();
  final WebhookInbox inbox = WebhookInbox.open();
  final RunningSystem system = RunningSystem.get();
  final LabCluster cluster;

  private final AdminRestClient admin = new AdminRestClient(system.dashboard().program());
  private final Staff staff = new Staff(system.dashboard().program());

  FormFixture() throws IOException {
    LabSpec spec =
        LabSpec.asynchronous("spare", system.directory("spare"), "eu-west-1", "us-west-2");
    cluster = LabCluster.start(spec.withoutProxies(), system.time());
  }

  void create() throws IOException, InterruptedException {
    staff.createUser(USER, "admin");
    staff.createUser("form.other", "viewer", "operator:orders");
    send("POST", "/keys", "{'name': 'spare-key', 'grants': ['viewer']}");
    for (String channel : List.of("routed", "unused")) {
      send("PUT", "/alerting/channels/" + channel, "{'address': '%s'}".formatted(inbox.address()));
    }
    send(
        "PUT",
        "/alerting/routes",
        "[{'channels': ['routed']}, {'channels': ['routed'], 'repeat_minutes': 60}]");
    importYaml("regions: [{code: spare-1, latitude: 1, longitude: 1, tags: [spare]}]");
    addCluster("tags: [spare]");
  }

  /** Adds the cluster, or replaces its fields. */
  void addCluster(String fields) {
    importYaml(
        "clusters: [{name: spare, %s, policy: {automatic_failover: false, region_order: [eu-west-1]}, nodes: [%s, %s]}]"
            .formatted(
                fields,
                node(PRIMARY, "eu-west-1", "primary"),
                node(STANDBY, "us-west-2", "standby")));
  }

  private String node(String name, String region, String role) {
    return NODE.formatted(
        name,
        region,
        role,
        port(name),
        cluster.dashboardRole().user(),
        cluster.dashboardRole().password());
  }

  int port(String node) {
    return cluster.nodes().stream()
        .filter(it -> it.name().equals(node))
        .findFirst()
        .orElseThrow()
        .server()
        .port();
  }

  void addClientRouting() {
    addCluster(
        ("poolers: [{host: 127.0.0.1, port: %1$d, user: app, databases: [app]}], dns: {host: 127.0.0.1, port: %1$d, zone: db.test, primary: spare.db.test, key_name: failover, secret: '%2$s'}")
            .formatted(unusedPort, Base64.getEncoder().encodeToString(new byte[32])));
  }

  /** The request is refused until the new cluster has been probed. */
  void enableSynchronousReplication() {
    String path = "/api/v1/clusters/spare/synchronous-replication?on_no_standby=continue";
    system.awaitCondition(
        "synchronous replication",
        () -> system.dashboard().client().send("POST", path, "{}").status() == 200);
  }

  void importYaml(String document) {
    system.dashboard().client().postYaml(BrowserTestBase.IMPORT_PATH, document);
  }

  /** Sends JSON that is written with single quotes, and requires success. */
  void send(String method, String path, String json) {
    assertThat(
            system
                .dashboard()
                .client()
                .send(method, "/api/v1" + path, json.replace('\'', '"'))
                .status())
        .as(path)
        .isBetween(200, 299);
  }

  JsonNode get(String path) {
    return system.dashboard().client().get("/api/v1" + path);
  }

  void delete(String path) throws IOException, InterruptedException {
    assertThat(admin.delete(path, "*").status()).as(path).isIn(200, 204, 404);
  }

  String keyPath() {
    return keyPaths().getFirst();
  }

  private List<String> keyPaths() {
    return get("/keys")
        .path("items")
        .valueStream()
        .filter(it -> it.path("name").asText().startsWith("spare"))
        .map(it -> "/keys/" + it.path("id").asText())
        .toList();
  }

  /** Returns what {@link #USER} has done, newest first: the audit events and test notifications. */
  List<String> changes() {
    return Stream.concat(
            inbox.requests().stream()
                .map(it -> it.event().toString())
                .filter(it -> it.contains("sent by " + USER)),
            get("/audit?limit=30&actor=" + USER)
                .path("items")
                .valueStream()
                .map(JsonNode::toString))
        .toList();
  }

  void remove() throws IOException, InterruptedException {
    send("DELETE", "/simulations", "{}");
    send("PUT", "/alerting/routes", "[]");
    for (String path : keyPaths()) {
      delete(path);
    }
    for (String path :
        List.of(
            "/alerting/channels/routed",
            "/alerting/channels/unused",
            "/alerting/channels/added",
            "/users/form.added",
            "/clusters/spare",
            "/regions/spare-1",
            "/regions/spare-2")) {
      delete(path);
    }
  }

  @Override
  public void close() throws IOException {
    inbox.close();
    cluster.close();
  }
}
