package org.failoverdashboard.web.fleet;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.microsoft.playwright.Page;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.LibertySettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.RejoinScript;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.page.BrowserProfile;
import org.failoverdashboard.web.page.Chromium;

/** One instance of the test fleet, with its own Liberty server and network links. */
final class FleetInstance implements AutoCloseable {
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-Xms128m", "-Xmx384m");

  private final String name;
  private final LibertyServer liberty;
  private final FleetNetwork network;
  private final DashboardClient client;
  private final String adminPassword;
  private final int agentPort = PortAllocator.shared().next();
  private final int debugPort = PortAllocator.shared().next();

  /**
   * @param directory of the fleet; the observer's own is below it
   * @param sharedEnvironment the part of the environment that is the same for every observer
   */
  FleetInstance(
      String name,
      FleetNetwork network,
      Path repository,
      Path directory,
      Map<String, String> sharedEnvironment,
      InstallationSecrets secrets,
      Time time) {
    this.name = name;
    this.network = network;
    Path instanceDirectory = directory.resolve(name);
    LibertySettings buildSettings =
        LibertySettings.ofBuild(
            repository,
            instanceDirectory,
            PortAllocator.shared().next(),
            PortAllocator.shared().next());
    Path hosts = directory.resolve(name + ".hosts");
    network.writeHosts(hosts);
    Map<String, String> environment = new HashMap<>(sharedEnvironment);
    environment.put("FAILOVER_OBSERVER", name);
    environment.put("FAILOVER_AGENT_PORT", Integer.toString(agentPort));
    // Earlier releases cannot get past an unresponsive host.
    String firstHost =
        repository.equals(Programs.REPOSITORY) ? network.unresponsiveHost() + "," : "";
    environment.put("FAILOVER_DB_HOST", firstHost + network.databaseProxy().address().host());
    environment.put("FAILOVER_DB_PORT", Integer.toString(network.databaseProxy().address().port()));
    environment.put(
        "FAILOVER_REDIS_URL",
        "redis://:" + secrets.redisPassword() + "@" + network.redisProxy().address());
    environment.put("FAILOVER_REJOIN_COMMAND", RejoinScript.install(directory, instanceDirectory));
    this.liberty =
        new LibertyServer(
            new LibertySettings(
                buildSettings.home(),
                buildSettings.userDirectory(),
                instanceDirectory,
                buildSettings.httpPort(),
                buildSettings.httpsPort(),
                environment,
                jvmOptions(hosts)),
            time);
    this.adminPassword = secrets.adminPassword();
    this.client = DashboardClient.of(liberty.uri(), secrets.adminPassword());
  }

  private List<String> jvmOptions(Path hosts) {
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    options.add("-Djdk.net.hosts.file=" + hosts);
    options.add(
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + debugPort);
    return options;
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

  /** Opens an address of it as somebody who has to sign in first. */
  Page openPage(Chromium chromium, String path) {
    Page page = chromium.newPage(liberty.uri().toString(), BrowserProfile.LIGHT);
    page.navigate(path);
    page.getByLabel("Username").fill("admin");
    page.getByLabel("Password").fill(adminPassword);
    page.locator("button[type=submit]").click();
    assertThat(page.locator("body.loaded")).isVisible();
    return page;
  }

  /** Opens a WebSocket as a browser does; close it. */
  PushRecorder listen() {
    return new PushRecorder(liberty.uri(), adminPassword);
  }

  /** The entry of the observer of that name among those that this one shows; missing if none. */
  JsonNode instanceEntry(String instanceName) {
    for (JsonNode entry : get("/api/v1/observers")) {
      if (entry.path("name").asText().equals(instanceName)) {
        return entry;
      }
    }
    return MissingNode.getInstance();
  }

  /** From now on that is wrong with this observer's way to the node, and with no other's. */
  void injectFault(LabNode node, LinkFault fault) {
    network.injectFault(node, fault);
  }

  /** What this observer shows of the cluster; a missing node when it does not answer. */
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
    try {
      return client.get(path);
    } catch (LabException noResponse) {
      return MissingNode.getInstance();
    }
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
