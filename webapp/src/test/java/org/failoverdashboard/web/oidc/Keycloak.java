package org.failoverdashboard.web.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.fixtures.deployment.Commands;

/**
 * A real Keycloak, as the build unpacked it, with one realm and its database in memory. It is
 * reached by another name than the program, so that browsers take the two for different sites, as
 * they are in real life.
 *
 * <p>What takes longest, its own build, is done once for each unpacking.
 */
final class Keycloak implements AutoCloseable {
  private static final Path HOME = Path.of("target/keycloak").toAbsolutePath();
  private static final Path BUILD_MARKER = HOME.resolve("built-for-tests");
  private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  static final String ADMIN = "admin";
  static final String ADMIN_PASSWORD = "admin of the provider 1";
  private static final String REALM = "company";
  private static final JsonMapper JSON = new JsonMapper();

  /**
   * As {@code bin/kc.sh} starts it, but as a child of this JVM's own, which ends with it; with the
   * quick compiler alone: it is gone before the slow one has paid off.
   */
  private static final List<String> SERVER_COMMAND =
      Commands.java(
          "-Xms128m",
          "-Xmx400m",
          "-XX:+UseSerialGC",
          "-Djava.util.concurrent.ForkJoinPool.common.threadFactory="
              + "io.quarkus.bootstrap.forkjoin.QuarkusForkJoinWorkerThreadFactory",
          "-Dkc.home.dir=" + HOME,
          "-Djboss.server.config.dir=" + HOME.resolve("conf"),
          "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
          "-Dpicocli.disable.closures=true",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
          "--add-opens=java.base/java.security=ALL-UNNAMED",
          "-cp",
          HOME.resolve("lib/quarkus-run.jar").toString(),
          "io.quarkus.bootstrap.runner.QuarkusEntryPoint");

  private static final Map<String, String> ENVIRONMENT =
      Map.of(
          "JAVA_HOME",
          System.getProperty("java.home"),
          "JAVA_OPTS",
          "-Xms128m -Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
          "KC_BOOTSTRAP_ADMIN_USERNAME",
          ADMIN,
          "KC_BOOTSTRAP_ADMIN_PASSWORD",
          ADMIN_PASSWORD);

  private final HttpClient http = HttpClient.newHttpClient();
  private final ChildProcess process;
  private final URI baseUri;
  private final Time time;

  private Keycloak(ChildProcess process, URI baseUri, Time time) {
    this.process = process;
    this.baseUri = baseUri;
    this.time = time;
  }

  /** Starts it; it comes up in the background, see {@link #awaitReady}. */
  static Keycloak start(URI dashboardUri, Path logDirectory, int port, Time time)
      throws IOException, InterruptedException {
    Files.createDirectories(HOME.resolve("data/import"));
    try (InputStream realm =
        Objects.requireNonNull(
            Keycloak.class.getResourceAsStream("/keycloak/company-realm.json"))) {
      String text = new String(realm.readAllBytes(), StandardCharsets.UTF_8);
      Files.writeString(
          HOME.resolve("data/import/company-realm.json"),
          text.replace("@PROGRAM@", dashboardUri.toString()));
    }
    Path log = logDirectory.resolve("keycloak.log");
    build(log);
    URI baseUri = URI.create("http://localhost:" + port);
    List<String> command = new ArrayList<>(SERVER_COMMAND);
    command.addAll(
        List.of(
            "start",
            "--optimized",
            "--import-realm",
            "--http-enabled=true",
            "--http-host=127.0.0.1",
            "--http-port=" + port,
            "--hostname=" + baseUri));
    return new Keycloak(
        ChildProcess.start(new ProcessUser.CurrentOsUser(), command, ENVIRONMENT, HOME, log),
        baseUri,
        time);
  }

  private static void build(Path log) throws IOException {
    if (Files.exists(BUILD_MARKER)) {
      return;
    }
    ChildProcess buildProcess =
        ChildProcess.start(
            new ProcessUser.CurrentOsUser(),
            List.of(
                "bash",
                HOME.resolve("bin/kc.sh").toString(),
                "build",
                "--db=dev-mem",
                "--cache=local"),
            ENVIRONMENT,
            HOME,
            log);
    if (!buildProcess.awaitExit(START_TIMEOUT)) {
      buildProcess.killTree();
    }
    if (buildProcess.exitCode() != 0) {
      throw new IOException("Keycloak cannot be built:\n" + buildProcess.logTail());
    }
    Files.createFile(BUILD_MARKER);
  }

  String issuer() {
    return issuer(baseUri.getPort());
  }

  static String issuer(int port) {
    return "http://localhost:" + port + "/realms/" + REALM;
  }

  void awaitReady() throws InterruptedException {
    long limit = time.nanoTime() + START_TIMEOUT.toNanos();
    while (!isReady()) {
      if (!process.isAlive() || time.nanoTime() - limit > 0) {
        throw new AssertionError("Keycloak does not answer:\n" + process.logTail());
      }
      time.sleep(POLL_INTERVAL);
    }
  }

  private boolean isReady() throws InterruptedException {
    try {
      URI document = URI.create(issuer() + "/.well-known/openid-configuration");
      return http.send(HttpRequest.newBuilder(document).build(), BodyHandlers.discarding())
              .statusCode()
          == 200;
    } catch (IOException notReady) {
      return false;
    }
  }

  /**
   * Ends each session of a user. Keycloak's "Logout all sessions" would send a back-channel logout
   * for only one of them (keycloak/keycloak#27359).
   */
  void signOut(String user) throws IOException, InterruptedException {
    for (JsonNode session : adminRequest("GET", "/users/" + userId(user) + "/sessions")) {
      adminRequest("DELETE", "/sessions/" + session.path("id").asText());
    }
  }

  /** Deletes the client, as if it had never been registered. */
  void deleteClient(String client) throws IOException, InterruptedException {
    String id = adminRequest("GET", "/clients?clientId=" + client).path(0).path("id").asText();
    adminRequest("DELETE", "/clients/" + id);
  }

  /** Where its administrators register programs. */
  URI consoleUri() {
    return baseUri.resolve("/admin/master/console/#/" + REALM + "/clients");
  }

  int sessionCount(String user) throws IOException, InterruptedException {
    return adminRequest("GET", "/users/" + userId(user) + "/sessions").size();
  }

  /** From the next sign-in on. */
  void leaveGroup(String user, String group) throws IOException, InterruptedException {
    for (JsonNode membership : adminRequest("GET", "/users/" + userId(user) + "/groups")) {
      if (membership.path("name").asText().equals(group)) {
        adminRequest(
            "DELETE", "/users/" + userId(user) + "/groups/" + membership.path("id").asText());
      }
    }
  }

  private String userId(String user) throws IOException, InterruptedException {
    return adminRequest("GET", "/users?exact=true&username=" + user).path(0).path("id").asText();
  }

  private JsonNode adminRequest(String method, String path)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(baseUri.resolve("/admin/realms/" + REALM + path))
                .header("Authorization", "Bearer " + adminToken())
                .method(method, BodyPublishers.noBody())
                .build(),
            BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(method + " " + path + ": " + response.statusCode() + response.body());
    }
    return JSON.readTree(response.body().isEmpty() ? "{}" : response.body());
  }

  private String adminToken() throws IOException, InterruptedException {
    String form =
        "grant_type=password&client_id=admin-cli&username="
            + ADMIN
            + "&password="
            + URLEncoder.encode(ADMIN_PASSWORD, StandardCharsets.UTF_8);
    HttpRequest request =
        HttpRequest.newBuilder(baseUri.resolve("/realms/master/protocol/openid-connect/token"))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(BodyPublishers.ofString(form))
            .build();
    return JSON.readTree(http.send(request, BodyHandlers.ofString()).body())
        .path("access_token")
        .asText();
  }

  @Override
  public void close() {
    process.killTree();
  }
}
