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
  static final String ROLE_MAPPING =
      "viewers=viewer; on-call=operator; orders-team=viewer operator:orders";

  private final DashboardServer dashboardServer;
  private final Keycloak keycloak;
  private final CompanyDirectory ldap;
  private final Path directory;

  private Company(
      DashboardServer dashboardServer, Keycloak keycloak, CompanyDirectory ldap, Path directory) {
    this.ldap = ldap;
    this.dashboardServer = dashboardServer;
    this.keycloak = keycloak;
    this.directory = directory;
  }

  /** Both come up at the same time. */
  static Company start() throws IOException, InterruptedException {
    Time time = new SystemTime();
    Path directory = Files.createTempDirectory("failover-oidc");
    int httpPort = PortAllocator.shared().next();
    CompanyDirectory ldap = CompanyDirectory.start();
    int providerPort = PortAllocator.shared().next();
    Keycloak keycloak =
        Keycloak.start(URI.create("http://127.0.0.1:" + httpPort), directory, providerPort, time);
    try {
      DashboardServer dashboardServer =
          server(directory, httpPort, environment(providerPort, ldap), time);
      dashboardServer.awaitReady();
      keycloak.awaitReady();
      return new Company(dashboardServer, keycloak, ldap, directory);
    } catch (RuntimeException | InterruptedException failure) {
      keycloak.close();
      throw failure;
    }
  }

  private static Map<String, String> environment(int providerPort, CompanyDirectory ldap) {
    Map<String, String> environment = new HashMap<>();
    environment.put("FAILOVER_OIDC_ISSUER", Keycloak.issuer(providerPort));
    environment.put("FAILOVER_OIDC_CLIENT_ID", "failover-dashboard");
    environment.put("FAILOVER_OIDC_CLIENT_SECRET", "secret of the client 1");
    environment.put("FAILOVER_OIDC_ROLES", ROLE_MAPPING);
    environment.put("FAILOVER_OIDC_LABEL", "company");
    environment.put("FAILOVER_PASSWORD_ITERATIONS", "1000");
    environment.putAll(ldap.environment());
    return environment;
  }

  static DashboardServer server(
      Path directory, int httpPort, Map<String, String> environment, Time time) {
    return DashboardServer.start(
        new DashboardServerSettings(
            Programs.REPOSITORY,
            directory.resolve("program"),
            httpPort,
            PortAllocator.shared().next(),
            environment,
            false),
        time);
  }

  DashboardServer server() {
    return dashboardServer;
  }

  Keycloak keycloak() {
    return keycloak;
  }

  /** The directory of the company; an LDAP server. */
  CompanyDirectory ldap() {
    return ldap;
  }

  /** As if the time of all sessions of that person were over. */
  void expireSessions(String user) {
    Programs.controlDatabase(dashboardServer)
        .update(
            "update person_session set ends_at = now() - interval '1 second' where person = ?",
            user);
  }

  @Override
  public void close() {
    dashboardServer.kill();
    keycloak.close();
    ldap.close();
    TempDirectories.delete(directory);
  }
}
