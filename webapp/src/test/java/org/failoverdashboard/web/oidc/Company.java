package org.failoverdashboard.web.oidc;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.ldap.CompanyDirectory;

/** Failover Dashboard in a real Liberty, with users who sign in through a real Keycloak. */
final class Company implements AutoCloseable {
  static final String ROLE_MAPPING =
      "viewers=viewer; on-call=operator; orders-team=viewer operator:orders";

  private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final CompanyDirectory ldap = deployment.own(CompanyDirectory.start());
  private final DashboardServer dashboardServer;
  private final Keycloak keycloak;

  /** Both come up at the same time. */
  private Company() throws IOException, InterruptedException {
    int httpPort = Deployment.freePort();
    int providerPort = Deployment.freePort();
    URI dashboard = URI.create("http://127.0.0.1:" + httpPort);
    keycloak =
        deployment.own(
            Keycloak.start(dashboard, deployment.directory(), providerPort, deployment.time()));
    Map<String, String> environment = new HashMap<>(ldap.environment());
    environment.put("FAILOVER_OIDC_ISSUER", Keycloak.issuer(providerPort));
    environment.put("FAILOVER_OIDC_CLIENT_ID", "failover-dashboard");
    environment.put("FAILOVER_OIDC_CLIENT_SECRET", "secret of the client 1");
    environment.put("FAILOVER_OIDC_ROLES", ROLE_MAPPING);
    environment.put("FAILOVER_OIDC_LABEL", "company");
    environment.put("FAILOVER_PASSWORD_ITERATIONS", "1000");
    dashboardServer = server(deployment.directory(), httpPort, environment, deployment.time());
    deployment.onClose(dashboardServer::kill);
    dashboardServer.awaitReady();
    keycloak.awaitReady();
  }

  static Company start() throws IOException, InterruptedException {
    return new Company();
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

  /** Expires all sessions of that user. */
  void expireSessions(String user) {
    Programs.controlDatabase(dashboardServer)
        .update(
            "update person_session set ends_at = now() - interval '1 second' where person = ?",
            user);
  }

  @Override
  public void close() {
    deployment.close();
  }
}
