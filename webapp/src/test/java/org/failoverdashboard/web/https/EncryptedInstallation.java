package org.failoverdashboard.web.https;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.Map;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;

/**
 * The program in a real Liberty with a certificate in files, whose control database and Redis are
 * reached over TLS alone.
 */
final class EncryptedInstallation implements AutoCloseable {
  private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final CertificateAuthority authority = CertificateAuthority.in(file("authority"));
  private final PostgresServer database = deployment.startControlDatabase();
  private final DashboardServer dashboardServer;

  EncryptedInstallation() throws IOException, SQLException {
    ServerCertificate certificate = authority.sign("servers", "dns:localhost", "ip:127.0.0.1");
    database.enableTls(certificate);
    String caFile = authority.file().toString();
    int redisPort = Deployment.freePort();
    // Its plain port stays open, because the check of its start uses that.
    deployment.startRedis(
        "tls-port " + redisPort,
        "tls-cert-file " + certificate.certificates(),
        "tls-key-file " + certificate.key(),
        "tls-ca-cert-file " + caFile,
        "tls-auth-clients no");
    installCertificate(authority.sign("first", "dns:localhost", "ip:127.0.0.1"));
    Map<String, String> settings =
        Deployment.instanceSettings(
            "encrypted",
            new HostPort("localhost", database.port()),
            new HostPort("localhost", redisPort));
    settings.compute("FAILOVER_REDIS_URL", (_, url) -> url.replace("redis://", "rediss://"));
    settings.put("FAILOVER_REDIS_CA_FILE", caFile);
    settings.put("FAILOVER_DB_TLS", "verify-full");
    settings.put("FAILOVER_DB_CA_FILE", caFile);
    settings.put("FAILOVER_HTTPS_CERTIFICATE_FILE", file("shown.pem").toString());
    settings.put("FAILOVER_HTTPS_KEY_FILE", file("shown.key").toString());
    settings.put(LibertyServer.TUNING_VARIABLE, "small");
    dashboardServer = deployment.startInstance("instance", settings);
    dashboardServer.awaitReady();
  }

  private Path file(String name) {
    return deployment.directory().resolve(name);
  }

  /** Replaces the certificate at the configured path. */
  void installCertificate(ServerCertificate certificate) throws IOException {
    Files.copy(certificate.key(), file("shown.key"), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(certificate.certificates(), file("shown.pem"), StandardCopyOption.REPLACE_EXISTING);
  }

  CertificateAuthority authority() {
    return authority;
  }

  PostgresServer database() {
    return database;
  }

  DashboardServer server() {
    return dashboardServer;
  }

  /** How many connections of the program the control database has, encrypted or not. */
  long countConnections(boolean encrypted) {
    return SqlClient.on(database, "postgres")
        .number(
            "select count(*) from pg_stat_ssl join pg_stat_activity using (pid)"
                + " where datname = 'failover' and ssl = "
                + encrypted);
  }

  @Override
  public void close() {
    deployment.close();
  }
}
