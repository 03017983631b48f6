package org.failoverdashboard.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.instrument.Instrumentation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Liberty is started with, where a control database and a Redis of others are named. */
final class DashboardServerTest {
  private static final String UNAVAILABLE_HOST = "127.0.0.1";

  @TempDir private Path home;

  private final Map<String, String> variables =
      new HashMap<>(
          Map.of(
              "FAILOVER_DB_HOST",
              UNAVAILABLE_HOST,
              "FAILOVER_REDIS_URL",
              "redis://" + UNAVAILABLE_HOST));
  private Path war = Path.of("");

  /**
   * Replaces Liberty and reports the configuration that it received. It is ready only if configured
   * to be.
   */
  static final class Standin {
    private Standin() {}

    public static void premain(String agentArguments, Instrumentation instrumentation) {}

    public static void main(String[] arguments) throws IOException {
      Map<String, String> environment = System.getenv();
      int port = Integer.parseInt(environment.get("FAILOVER_HTTP_PORT"));
      String host = environment.getOrDefault("FAILOVER_HTTP_HOST", "127.0.0.1");
      byte[] health = environment.getOrDefault("HEALTH", "DOWN").getBytes(UTF_8);
      HttpServer server = HttpServer.create(new InetSocketAddress(host, port), 0);
      server.createContext(
          "/",
          exchange -> {
            exchange.sendResponseHeaders(
                "UP".equals(environment.get("HEALTH")) ? 200 : 503, health.length);
            exchange.getResponseBody().write(health);
            exchange.close();
          });
      System.out.println(environment.get("SAYS"));
      Files.writeString(
          Path.of("told"), environment + " tuned " + System.getProperty("tuned", "large"));
      server.start();
    }
  }

  /** Whose waiting takes no time. */
  private static final class Leaping implements Time {
    private final Time systemTime = new SystemTime();
    private long skippedNanos;

    @Override
    public Instant now() {
      return systemTime.now();
    }

    @Override
    public long nanoTime() {
      return systemTime.nanoTime() + skippedNanos;
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      skippedNanos += Duration.ofSeconds(1).toNanos();
      systemTime.sleep(Duration.ofMillis(10));
    }
  }

  @BeforeEach
  void createFakeInstallation() throws IOException {
    Path tools = Files.createDirectories(home.resolve("lib/wlp/bin/tools"));
    Path options = Files.createDirectories(home.resolve("lib/wlp/lib/platform/java"));
    Files.createFile(options.resolve("java24.options"));
    Path server = home.resolve("lib/usr/servers/failover");
    Files.createDirectories(server.resolve("liberty-config"));
    Files.writeString(server.resolve("liberty-config/admin-center.xml"), "<server/>");
    Files.writeString(server.resolve("liberty-config/own-settings.xml"), "<server/>");
    Files.createFile(server.resolve("jvm.options"));
    Files.writeString(server.resolve("small-fleet.options"), "-Dtuned=small");
    war = Files.createDirectories(server.resolve("apps")).resolve("failover.war");
    Files.writeString(war, "this build");

    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.put(Attributes.Name.MAIN_CLASS, Standin.class.getName());
    attributes.putValue("Premain-Class", Standin.class.getName());
    attributes.put(
        Attributes.Name.CLASS_PATH,
        Standin.class.getProtectionDomain().getCodeSource().getLocation().toString());
    for (String name : new String[] {"ws-server.jar", "ws-javaagent.jar"}) {
      try (OutputStream file = Files.newOutputStream(tools.resolve(name))) {
        new JarOutputStream(file, manifest).close();
      }
    }
  }

  private DashboardServer start() {
    return start(PortAllocator.shared().next());
  }

  private DashboardServer start(int port) {
    return start(port, PortAllocator.shared().next());
  }

  private DashboardServer start(int port, int tlsPort) {
    return DashboardServer.start(
        new DashboardServerSettings(home, home.resolve("data"), port, tlsPort, variables, true),
        new Leaping());
  }

  private String readReportedSettings(DashboardServer dashboardServer) throws IOException {
    dashboardServer.awaitUsable();
    assertThat(dashboardServer.liberty().isRunning())
        .as("it runs without the unavailable dependency")
        .isTrue();
    return Files.readString(home.resolve("data/liberty/told"));
  }

  @Test
  void instancesSharingControlDatabaseAreNamedAfterTheirHosts() throws IOException {
    try (DashboardServer dashboardServer = start()) {
      assertThat(readReportedSettings(dashboardServer))
          .contains("FAILOVER_INSTANCE=" + Platform.hostName());
    }
  }

  @ParameterizedTest
  @CsvSource({"'', false, large", "'', true, small", "large, true, large", "Small, false, small"})
  void tuningComesFromConfigurationOrLastFleetSize(
      String tuning, boolean smallFleet, String expectedTuning) throws IOException {
    variables.put("FAILOVER_TUNING", tuning);
    if (smallFleet) {
      Files.createFile(
          Files.createDirectories(home.resolve("data/liberty/failover")).resolve("small-fleet"));
    }

    try (DashboardServer dashboardServer = start()) {
      assertThat(readReportedSettings(dashboardServer)).endsWith("tuned " + expectedTuning);
    }
  }

  @Test
  void usesTheConfiguredHostForHealthChecksAndSigningKeys() throws Exception {
    variables.putAll(Map.of("FAILOVER_HTTP_HOST", "127.0.0.2", "HEALTH", "UP"));

    try (DashboardServer dashboardServer = start()) {
      dashboardServer.awaitReady();
      assertThat(dashboardServer.uri()).hasHost("127.0.0.2");
      assertThat(readReportedSettings(dashboardServer)).contains("JWKS_HOST=127.0.0.2");
    }
  }

  @ParameterizedTest
  @CsvSource({
    ", 127.0.0.1",
    "*, 127.0.0.1",
    "0.0.0.0, 127.0.0.1",
    "::, 127.0.0.1",
    "[::], 127.0.0.1",
    "::1, [::1]",
    "dashboard.example.com, dashboard.example.com",
  })
  void usesLocalAddressForWildcardHost(@Nullable String configuredHost, String expectedHost) {
    Map<String, String> host =
        configuredHost == null ? Map.of() : Map.of("FAILOVER_HTTPS_HOST", configuredHost);

    assertThat(LibertyServer.uri("https", host, 9443))
        .hasToString("https://" + expectedHost + ":9443");
  }

  @Test
  void reportsPortInUseWithItsSetting() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = other.getLocalPort();

      assertThatThrownBy(() -> start(port).kill())
          .isInstanceOf(EmbeddedServerException.class)
          .hasMessageContainingAll("Port " + port + " is in use", "FAILOVER_HTTP_PORT=");
    }
  }

  /** Of RFC 5737: no machine has it. */
  @Test
  void rejectsNonLocalListenAddress() {
    variables.put("FAILOVER_HTTP_HOST", "192.0.2.1");
    assertThatCode(() -> start().kill())
        .as("an instance monitors regardless")
        .doesNotThrowAnyException();

    variables.keySet().retainAll(Set.of("FAILOVER_HTTP_HOST"));
    assertThatThrownBy(() -> start().kill())
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageStartingWith(
            "FAILOVER_HTTP_HOST is 192.0.2.1, which is not an address of this machine");
  }

  @Test
  void rejectsSameHttpAndHttpsPort() {
    int port = PortAllocator.shared().next();

    assertThatThrownBy(() -> start(port, port).kill())
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageContaining("FAILOVER_HTTP_PORT and FAILOVER_HTTPS_PORT are both " + port);

    variables.putAll(Map.of("FAILOVER_HTTP_HOST", "127.0.0.2", "FAILOVER_HTTPS_HOST", "127.0.0.3"));
    assertThatCode(() -> start(port, port).kill()).doesNotThrowAnyException();
  }

  @Test
  void rejectsDataDirectoryWithoutSecrets() throws IOException {
    variables.remove("FAILOVER_DB_HOST");
    Path data = Files.createDirectories(home.resolve("data"));
    Files.createFile(Files.createDirectory(data.resolve("control")).resolve("PG_VERSION"));

    assertThatThrownBy(() -> start().kill())
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageContainingAll("without its secrets.properties", "Copy that file");
    assertThat(data).isDirectoryNotContaining("glob:**secrets*");
  }

  /** Of Linux's own files, whose disk holds none of others. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "No directory without any room is known there")
  void reportsFullDiskBeforeWriting() {
    DashboardServerSettings fullDiskSettings =
        new DashboardServerSettings(home, Path.of("/proc/failover"), 9080, 9443, variables, true);

    assertThatThrownBy(() -> DashboardServer.start(fullDiskSettings, new Leaping()).kill())
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageStartingWith("Failover Dashboard needs about");
  }

  @Test
  void reportsControlDatabaseError() {
    variables.put("HEALTH", "{'control_database':'FAILED'}".replace('\'', '"'));
    variables.put("SAYS", "Control database FAILED: no privileges\nand something else");

    try (DashboardServer dashboardServer = start()) {
      assertThat(dashboardServer.awaitUsable()).isFalse();
      assertThat(dashboardServer.liberty().controlDatabaseError()).isEqualTo("no privileges");
    }
  }

  @Test
  void awaitUsableReturnsTrueWhenServerIsReady() {
    variables.put("HEALTH", "UP");

    try (DashboardServer dashboardServer = start()) {
      assertThat(dashboardServer.awaitUsable()).isTrue();
    }
  }

  /** The demo would watch the production's clusters. */
  @Test
  void linksAdminCenterConfigurationOnlyWhenEnabled() throws IOException {
    Path conf = Files.createDirectories(home.resolve("conf"));
    Files.writeString(conf.resolve("server.xml"), "<server/>");
    Path linkedConfig = home.resolve("data/liberty/failover/conf/server.xml");

    start().kill();
    assertThat(linkedConfig).doesNotExist();

    variables.put("FAILOVER_CONF", conf.toString());
    start().kill();
    assertThat(linkedConfig).exists();
  }

  @Test
  void adminCenterUsesCopyOfReadOnlyConfiguration() throws IOException {
    Path unwritablePath = Files.createFile(home.resolve("closed"));
    variables.put("FAILOVER_CONF", unwritablePath.resolve("conf").toString());
    variables.put("FAILOVER_ADMIN_CENTER_PASSWORD", "secret");

    start().kill();
    Path configCopy = home.resolve("data/liberty/failover/conf/server.xml");
    Files.writeString(configCopy, "<server description='changed'/>");
    start().kill();

    assertThat(configCopy).content().contains("changed");
  }

  /** An upgrade replaces the files before it ends what runs. */
  @Test
  void dropsCachesOfPreviousBuild() throws IOException {
    Path cache = home.resolve("data/liberty/failover/workarea/cache");
    try (DashboardServer dashboardServer = start()) {
      readReportedSettings(dashboardServer);
      Files.createDirectories(cache);
    }
    start().close();
    assertThat(cache).as("of the same build").exists();

    try (DashboardServer dashboardServer = start()) {
      readReportedSettings(dashboardServer);
      Files.createDirectories(cache);
      Files.writeString(war, "the next build");
    }
    start().kill();
    assertThat(cache).doesNotExist();
  }
}
