package org.failoverdashboard.web.https;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.embedded.RedisSettings.Role;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;

/**
 * The program in a real Liberty with a certificate in files, whose control database and Redis are
 * reached over TLS alone.
 */
final class EncryptedInstallation implements AutoCloseable {
  private static final String PASSWORD = "secret of the servers 1";

  private final Time time = new SystemTime();
  private final Path directory;
  private final CertificateAuthority authority;
  private final PostgresServer database;
  private final RedisServer redis;
  private final DashboardServer dashboardServer;

  EncryptedInstallation() throws IOException, SQLException {
    directory = Files.createTempDirectory("failover-tls");
    authority = CertificateAuthority.in(directory.resolve("authority"));
    ServerCertificate certificate = authority.sign("servers", "dns:localhost", "ip:127.0.0.1");
    database = database(certificate);
    int tlsPort = PortAllocator.shared().next();
    redis = startRedis(certificate, tlsPort);
    installCertificate(authority.sign("first", "dns:localhost", "ip:127.0.0.1"));
    dashboardServer = DashboardServer.start(settings(tlsPort), time);
    try {
      dashboardServer.awaitReady();
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private PostgresServer database(ServerCertificate certificate) throws SQLException {
    PostgresServer server =
        new PostgresServer(
            PostgresSettings.of(
                "control", directory.resolve("data"), PortAllocator.shared().next(), PASSWORD),
            time);
    server.start();
    server.enableTls(certificate);
    SqlClient.on(server, "postgres").execute("create database failover");
    return server;
  }

  /** It answers in the clear, too, by which its start is seen. */
  private RedisServer startRedis(ServerCertificate certificate, int tlsPort) {
    List<String> tls =
        List.of(
            "tls-port " + tlsPort,
            "tls-cert-file " + certificate.certificates(),
            "tls-key-file " + certificate.key(),
            "tls-ca-cert-file " + authority.file(),
            "tls-auth-clients no");
    RedisServer server =
        new RedisServer(
            new RedisSettings(
                directory.resolve("redis"),
                PortAllocator.shared().next(),
                "s3cret",
                false,
                Role.SERVER,
                tls),
            time);
    server.start();
    return server;
  }

  private DashboardServerSettings settings(int redisPort) {
    Map<String, String> environment = new HashMap<>();
    String caFile = authority.file().toString();
    environment.put("FAILOVER_DB_HOST", "localhost");
    environment.put("FAILOVER_DB_PORT", Integer.toString(database.port()));
    environment.put("FAILOVER_DB_USER", "postgres");
    environment.put("FAILOVER_DB_PASSWORD", PASSWORD);
    environment.put("FAILOVER_DB_TLS", "verify-full");
    environment.put("FAILOVER_DB_CA_FILE", caFile);
    environment.put("FAILOVER_REDIS_URL", "rediss://:s3cret@localhost:" + redisPort);
    environment.put("FAILOVER_REDIS_CA_FILE", caFile);
    environment.put("FAILOVER_HTTPS_CERTIFICATE_FILE", file("shown.pem").toString());
    environment.put("FAILOVER_HTTPS_KEY_FILE", file("shown.key").toString());
    return Programs.freshSettings(directory.resolve("program"), environment);
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  /** Puts another certificate where the program was told to find one. */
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

  Time time() {
    return time;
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
    dashboardServer.kill();
    redis.close();
    database.close();
    TempDirectories.delete(directory);
  }
}
