package org.failoverdashboard.web.ldap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;

/**
 * A real OpenLDAP with the default indexes and access rules of Debian's package, loaded from a
 * file. It accepts only TLS.
 */
final class OpenLdap implements AutoCloseable {
  private static final String SLAPD = "/usr/sbin/slapd";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
  private static final Path DOCUMENT = Path.of("../docs/operations/authentication.md");

  private static final String CONFIGURATION =
      """
      include /etc/ldap/schema/core.schema
      include /etc/ldap/schema/cosine.schema
      include /etc/ldap/schema/nis.schema
      include /etc/ldap/schema/inetorgperson.schema
      modulepath /usr/lib/ldap
      moduleload back_mdb
      TLSCACertificateFile %2$s
      TLSCertificateFile %3$s
      TLSCertificateKeyFile %4$s
      database mdb
      maxsize 1073741824
      suffix dc=example,dc=com
      directory %1$s
      index objectClass eq
      index cn,uid eq
      index uidNumber,gidNumber eq
      index member,memberUid eq
      access to attrs=userPassword by anonymous auth by * none
      access to * by * read
      """;

  private final ChildProcess process;
  private final int port;
  private final Path caFile;

  private OpenLdap(ChildProcess process, int port, Path caFile) {
    this.process = process;
    this.port = port;
    this.caFile = caFile;
  }

  /**
   * @param ldif its entries, from {@code dc=example,dc=com} on
   */
  static OpenLdap start(Path directory, String ldif) throws IOException, InterruptedException {
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    ServerCertificate certificate = authority.sign("openldap", "dns:localhost");
    Path configuration =
        Files.writeString(
            directory.resolve("slapd.conf"),
            CONFIGURATION.formatted(
                Files.createDirectory(directory.resolve("entries")),
                authority.file(),
                certificate.certificates(),
                directory.resolve("openldap.key")));
    // GnuTLS wants what Java leaves out of a key.
    run("openssl", "ec", "-in", certificate.key().toString(), "-out", directory + "/openldap.key");
    Path entriesFile = Files.writeString(directory.resolve("entries.ldif"), ldif);
    run("/usr/sbin/slapadd", "-q", "-f", configuration.toString(), "-l", entriesFile.toString());
    int port = PortAllocator.shared().next();
    ChildProcess process =
        ChildProcess.start(
            new ProcessUser.CurrentOsUser(),
            List.of(
                SLAPD,
                "-d",
                "0", // stays in the foreground
                "-h",
                "ldaps://localhost:" + port,
                "-f",
                configuration.toString()),
            Map.of(),
            directory,
            directory.resolve("slapd.log"));
    OpenLdap server = new OpenLdap(process, port, authority.file());
    server.awaitReady(new SystemTime());
    return server;
  }

  private static void run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command[0] + ": " + output);
    }
  }

  private void awaitReady(Time time) throws InterruptedException {
    long limit = time.nanoTime() + START_TIMEOUT.toNanos();
    while (!isListening()) {
      if (!process.isAlive() || time.nanoTime() - limit > 0) {
        throw new AssertionError("OpenLDAP does not answer:\n" + process.logTail());
      }
      time.sleep(Duration.ofMillis(20));
    }
  }

  private boolean isListening() {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notReady) {
      return false;
    }
  }

  /**
   * What docs/operations/authentication.md shows for OpenLDAP, word for word, but for the address.
   */
  Map<String, String> environment() throws IOException {
    Map<String, String> environment = documentedSettings("**OpenLDAP**");
    environment.put("FAILOVER_LDAP_URL", "ldaps://localhost:" + port);
    environment.put("FAILOVER_LDAP_CA_FILE", caFile.toString());
    return environment;
  }

  /** The first settings that docs/operations/authentication.md shows after that. */
  static Map<String, String> documentedSettings(String after) throws IOException {
    String document = Files.readString(DOCUMENT);
    return document
        .substring(document.indexOf(after))
        .split("```")[1]
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> line.split("=", 2))
        .collect(
            Collectors.toMap(
                parts -> parts[0], parts -> parts[1], (_, last) -> last, HashMap::new));
  }

  @Override
  public void close() {
    process.killTree();
  }
}
