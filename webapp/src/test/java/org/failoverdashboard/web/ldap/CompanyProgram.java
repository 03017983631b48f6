package org.failoverdashboard.web.ldap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.Browser;

/** The program in a real Liberty, which asks a real LDAP server over TLS. */
final class CompanyProgram implements AutoCloseable {
  private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final DashboardServer dashboardServer;
  private final CompanyDirectory ldap;

  private CompanyProgram() throws IOException {
    var authority = CertificateAuthority.in(deployment.directory().resolve("authority"));
    ldap = deployment.own(CompanyDirectory.start(authority.sign("directory", "dns:localhost")));
    Map<String, String> environment = ldap.environment(authority);
    environment.put("FAILOVER_LDAP_ROLES", "ldap-dba=operator; ldap-team=operator:ordesr");
    environment.put("FAILOVER_PASSWORD_ITERATIONS", "1000");
    environment.put("FAILOVER_UNREAD_SETTINGS", "Unknown setting FAILOVER_NODE_TLS");
    dashboardServer = deployment.startInstance("program", environment);
    dashboardServer.awaitReady();
  }

  static CompanyProgram start() throws IOException {
    return new CompanyProgram();
  }

  /** The program alone, which answers. */
  static DashboardServer startServer(Path directory, Map<String, String> environment) {
    DashboardServerSettings settings = Programs.freshSettings(directory, environment);
    DashboardServer dashboardServer = DashboardServer.start(settings, new SystemTime());
    try {
      dashboardServer.awaitReady();
      return dashboardServer;
    } catch (RuntimeException failure) {
      dashboardServer.kill();
      throw failure;
    }
  }

  DashboardServer server() {
    return dashboardServer;
  }

  CompanyDirectory ldap() {
    return ldap;
  }

  Browser browser() {
    return new Browser(dashboardServer.uri());
  }

  @Override
  public void close() {
    deployment.close();
  }
}
