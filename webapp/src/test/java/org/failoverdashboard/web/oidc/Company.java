package org.failoverdashboard.web.oidc;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.ldap.CompanyDirectory;

/** The program in a real Liberty, whose people sign in at a real Keycloak. */
final class Company implements AutoCloseable {
  static final String ROLES =
      "viewers=viewer; on-call=operator; orders-team=viewer operator:orders";

  private final DashboardServer dashboardServer;
  private final Keycloak keycloak;
  private final CompanyDirectory people;
  private final Path directory;

  private Company(
      DashboardServer dashboardServer, Keycloak keycloak, CompanyDirectory people, Path directory) {
    this.people = people;
    this.dashboardServer = dashboardServer;
    this.keycloak = keycloak;
    this.directory = directory;
  }

  /** Both come up at the same time. */
  static Company start() throws IOException, InterruptedException {
    Time time = new SystemTime();
    Path directory = Files.createTempDirectory("failover-oidc");
    int http = PortAllocator.shared().next();
    CompanyDirectory people = CompanyDirectory.start();
    int provider = PortAllocator.shared().next();
    Keycloak keycloak =
        Keycloak.start(URI.create("http://127.0.0.1:" + http), directory, provider, time);
    try {
      DashboardServer dashboardServer =
          program(directory, http, environment(provider, people), time);
      dashboardServer.awaitReady();
      keycloak.awaitReady();
      return new Company(dashboardServer, keycloak, people, directory);
    } catch (RuntimeException | InterruptedException failed) {
      keycloak.close();
      throw failed;
    }
  }

  private static Map<String, String> environment(int provider, CompanyDirectory people) {
    Map<String, String> environment = new HashMap<>();
    environment.put("FAILOVER_OIDC_ISSUER", Keycloak.issuer(provider));
    environment.put("FAILOVER_OIDC_CLIENT_ID", "failover-dashboard");
    environment.put("FAILOVER_OIDC_CLIENT_SECRET", "secret of the client 1");
    environment.put("FAILOVER_OIDC_ROLES", ROLES);
    environment.put("FAILOVER_OIDC_LABEL", "company");
    environment.put("FAILOVER_PASSWORD_ITERATIONS", "1000");
    environment.putAll(people.environment());
    return environment;
  }

  static DashboardServer program(
      Path directory, int http, Map<String, String> environment, Time time) {
    return DashboardServer.start(
        new DashboardServerSettings(
            Programs.REPOSITORY,
            directory.resolve("program"),
            http,
            PortAllocator.shared().next(),
            environment,
            false),
        time);
  }

  DashboardServer program() {
    return dashboardServer;
  }

  Keycloak keycloak() {
    return keycloak;
  }

  /** The directory of the company; an LDAP server. */
  CompanyDirectory people() {
    return people;
  }

  /** As if the time of all sessions of that person were over. */
  void expire(String person) {
    Programs.control(dashboardServer)
        .update(
            "update person_session set ends_at = now() - interval '1 second' where person = ?",
            person);
  }

  @Override
  public void close() {
    dashboardServer.kill();
    keycloak.close();
    people.close();
    TempDirectories.delete(directory);
  }
}
