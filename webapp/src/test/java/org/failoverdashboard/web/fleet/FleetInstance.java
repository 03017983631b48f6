package org.failoverdashboard.web.fleet;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.microsoft.playwright.Page;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.RejoinScript;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.page.BrowserProfile;
import org.failoverdashboard.web.page.Chromium;

/** One instance of the test fleet, with its own Liberty server and network links. */
final class FleetInstance implements AutoCloseable {

  private final String name;
  private final LibertyServer liberty;
  private final FleetNetwork network;
  private final DashboardClient client;
  private final int agentPort = PortAllocator.shared().next();
  private final int debugPort = PortAllocator.shared().next();

  /** Starts the instance without waiting for it. */
  FleetInstance(
      String name, FleetNetwork network, Path build, Path keyStore, Deployment deployment) {
    this.name = name;
    this.network = network;
    Path directory = deployment.directory();
    Path hosts = directory.resolve(name + ".hosts");
    network.writeHosts(hosts);
    HostPort database = network.databaseProxy().address();
    Map<String, String> settings =
        Deployment.instanceSettings(name, database, network.redisProxy().address());
    // Earlier releases cannot get past an unresponsive host.
    if (build.equals(Programs.REPOSITORY)) {
      settings.put("FAILOVER_DB_HOST", network.unresponsiveHost() + "," + database.host());
    }
    settings.put("FAILOVER_OBSERVER", name); // Release 0.3.0 needs it without the launcher.
    settings.put("FAILOVER_AGENT_PORT", Integer.toString(agentPort));
    settings.put("FAILOVER_KEYSTORE_FILE", keyStore.toString());
    settings.put("FAILOVER_KEYSTORE_PASSWORD", CertificateAuthority.PASSWORD);
    settings.put(
        "FAILOVER_REJOIN_COMMAND", RejoinScript.install(directory, directory.resolve(name)));
    List<String> jvmOptions =
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Xms128m",
            "-Xmx384m",
            "-Djdk.net.hosts.file=" + hosts,
            "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + debugPort);
    this.liberty = deployment.startLiberty(name, build, settings, jvmOptions);
    this.client = DashboardClient.of(liberty.uri(), Deployment.PASSWORD);
  }

  int agentPort() {
    return agentPort;
  }

  int debugPort() {
    return debugPort;
  }

  String name() {
    return name;
  }

  LibertyServer liberty() {
    return liberty;
  }

  FleetNetwork network() {
    return network;
  }

  DashboardClient client() {
    return client;
  }

  /** Opens a path on this instance and signs in as the administrator. */
  Page openPage(Chromium chromium, String path) {
    Page page = chromium.newPage(liberty.uri().toString(), BrowserProfile.LIGHT);
    page.navigate(path);
    page.getByLabel("Username").fill("admin");
    page.getByLabel("Password").fill(Deployment.PASSWORD);
    page.locator("button[type=submit]").click();
    assertThat(page.locator("body.loaded")).isVisible();
    return page;
  }

  /** Opens a WebSocket as a browser does; close it. */
  PushRecorder listen() {
    return new PushRecorder(liberty.uri(), Deployment.PASSWORD);
  }

  /** Returns this instance's entry for the named instance, or a missing node if there is none. */
  JsonNode instanceEntry(String instanceName) {
    for (JsonNode entry : get("/api/v1/instances")) {
      if (entry.path("name").asText().equals(instanceName)) {
        return entry;
      }
    }
    return MissingNode.getInstance();
  }

  /** Injects the fault into this instance's link to the node. Other instances are not affected. */
  void injectFault(LabNode node, LinkFault fault) {
    network.proxyTo(node).fault(fault);
  }

  /** Returns the cluster's status on this instance, or a missing node if it does not respond. */
  JsonNode status(String cluster) {
    return get("/api/v1/clusters/" + cluster + "/status");
  }

  String diagnosis(String cluster) {
    return status(cluster).path("diagnosis").path("kind").asText();
  }

  boolean hasDiagnosis(String cluster, String diagnosis) {
    return diagnosis(cluster).equals(diagnosis);
  }

  /** Whether it says that this part of it does not work now. */
  boolean isDegraded(String part) {
    for (JsonNode entry : get("/api/v1/status").path("degraded")) {
      if (entry.path("part").asText().equals(part)) {
        return true;
      }
    }
    return false;
  }

  /** An answer, or a missing node when there is none. */
  JsonNode get(String path) {
    return client.find(path);
  }

  @Override
  public void close() {
    liberty.kill();
    network.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
