package org.failoverdashboard.web.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Every way into the program, and every way from it, over TLS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("identity")
final class EncryptedIT {
  private static final byte HANDSHAKE_RECORD = 22;

  /**
   * The rest of a greeting (RFC 5246, 7.4.1.2), after the version: two cipher suites for the
   * certificate that is shown, a curve and a way to sign, so that only the version is wrong.
   */
  private static final String CLIENT_HELLO_BODY =
      "00".repeat(32)
          + "00"
          + "0004c02bc009"
          + "0100"
          + "0010"
          + "000a000400020017"
          + "000d000400020403";

  private EncryptedInstallation installation;

  @BeforeAll
  void start() throws Exception {
    installation = new EncryptedInstallation();
    assertThat(readinessStatus()).isEqualTo(200);
  }

  @AfterAll
  void stop() {
    installation.close();
  }

  /** It says that it is ready only with the control database and Redis, which take nothing else. */
  @Test
  void controlDatabaseAndRedisAreReachedOverTls() throws Exception {
    assertThat(httpsGet("/health/ready").body()).contains("\"name\":\"redis\",\"status\":\"UP\"");
    assertThat(installation.countConnections(true)).isPositive();
    assertThat(installation.countConnections(false)).isZero();
  }

  @Test
  void rejectsControlDatabaseUntilCertificateMatchesHost() throws Exception {
    CertificateAuthority authority = installation.authority();
    installation.database().enableTls(authority.sign("other-host", "dns:db.example.com"));
    terminateConnections();
    try {
      Eventually.holds("the control database is unavailable", () -> readinessStatus() == 503);
      assertThat(httpsGet("/health/ready").body()).contains("control_database");
    } finally {
      installation
          .database()
          .enableTls(authority.sign("right-again", "dns:localhost", "ip:127.0.0.1"));
    }

    Eventually.holds("the control database is back", () -> readinessStatus() == 200);
  }

  @Test
  void sendsStrictTransportSecurityHeader() throws Exception {
    HttpResponse<String> page = httpsGet("/login.xhtml");

    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.headers().firstValue("Strict-Transport-Security")).contains("max-age=31536000");
    assertThat(page.sslSession().map(SSLSession::getProtocol)).contains("TLSv1.3");
  }

  @Test
  void neverCreatesSelfSignedCertificate() {
    // The IDs of "server is ready" and "SSL certificate created".
    assertThat(installation.server().liberty().log().resolveSibling("failover/logs/messages.log"))
        .content()
        .contains("CWWKF0011I")
        .doesNotContain("CWPKI0803A");
  }

  @Test
  void everyResponseForbidsReuseWithoutKeepAlive() throws Exception {
    for (String path : List.of("/health/live", "/login.xhtml", "/ws/v1/live")) {
      assertThat(httpsGet(path).headers().allValues("Connection"))
          .as(path)
          .containsExactly("close");
    }
  }

  @Test
  void webSocketWorksWithoutKeepAlive() throws Exception {
    CompletableFuture<ByteBuffer> pong = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
            pong.complete(message);
            return pong;
          }
        };
    try (HttpClient client = HttpClient.newHttpClient()) {
      WebSocket socket =
          client
              .newWebSocketBuilder()
              .header(
                  "Authorization",
                  Programs.basicAuth("admin", installation.server().adminPassword()))
              .buildAsync(
                  URI.create("ws://" + installation.server().uri().getAuthority() + "/ws/v1/live"),
                  listener)
              .join();
      try {
        socket.sendPing(ByteBuffer.allocate(1)).join();
        assertThat(pong).succeedsWithin(Duration.ofSeconds(20));
      } finally {
        socket.abort();
      }
    }
  }

  @Test
  void declinesHttp2() throws Exception {
    assertThat(httpsGet("/login.xhtml").version()).isEqualTo(HttpClient.Version.HTTP_1_1);
  }

  @Test
  void olderVersionsOfTlsAreRefused() throws Exception {
    assertThat(sendClientHello("0303")).as("TLS 1.2").containsExactly(HANDSHAKE_RECORD);
    assertThat(sendClientHello("0302"))
        .as("TLS 1.1: an alert, or the end")
        .isNotEqualTo(new byte[] {HANDSHAKE_RECORD});
  }

  /** The first byte of what is answered to a greeting of that version; empty at the end. */
  private byte[] sendClientHello(String version) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", installation.server().httpsPort());
        InputStream response = socket.getInputStream()) {
      socket.setSoTimeout(20_000);
      String clientHello = "1603010041" + "0100003d" + version + CLIENT_HELLO_BODY;
      socket.getOutputStream().write(HexFormat.of().parseHex(clientHello));
      return response.readNBytes(1);
    }
  }

  /** Another address than 127.0.0.1 stands for that of another machine. */
  @Test
  void plainHttpIsServedOnlyOnLoopback() throws Exception {
    int httpPort = installation.server().uri().getPort();

    assertThatThrownBy(() -> new Socket("127.0.0.2", httpPort).close())
        .isInstanceOf(ConnectException.class);
    new Socket("127.0.0.2", installation.server().httpsPort()).close();
  }

  @Test
  void reloadsCertificateWithoutRestart() throws Exception {
    long pid = installation.server().liberty().pid();
    CertificateAuthority authority = installation.authority();
    ServerCertificate next = authority.sign("second", "dns:localhost", "ip:127.0.0.1");

    installation.installCertificate(next);

    Eventually.holds("the next certificate", () -> servedSubject().contains("CN=second"));
    assertThat(ServedCertificate.fetch("*", installation.server().httpsPort()))
        .hasValueSatisfying(it -> assertThat(it.selfSigned()).isFalse());
    assertThat(httpsGet("/login.xhtml").statusCode()).isEqualTo(200);
    assertThat(installation.server().liberty().pid()).isEqualTo(pid);
  }

  private void terminateConnections() {
    SqlClient.on(installation.database(), "postgres")
        .execute(
            "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'failover'");
  }

  /** The status by which it says so; 0 while it shows a certificate that does not count. */
  private int readinessStatus() {
    try {
      return httpsGet("/health/ready").statusCode();
    } catch (SSLException untrusted) {
      return 0;
    } catch (IOException | GeneralSecurityException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Whose certificate a new connection shows. */
  private String servedSubject() {
    try {
      SSLSession session = httpsGet("/health/live").sslSession().orElseThrow();
      return ((X509Certificate) session.getPeerCertificates()[0])
          .getSubjectX500Principal()
          .getName();
    } catch (IOException | GeneralSecurityException | InterruptedException e) {
      return e.toString();
    }
  }

  /** By a connection of its own, trusting the authority of the certificate alone. */
  private HttpResponse<String> httpsGet(String path)
      throws IOException, GeneralSecurityException, InterruptedException {
    SSLContext sslContext = SSLContext.getInstance("TLS");
    sslContext.init(
        null,
        TrustedCertificates.of(Optional.of(installation.authority().file())).getTrustManagers(),
        null);
    try (HttpClient client = HttpClient.newBuilder().sslContext(sslContext).build()) {
      URI uri = URI.create("https://127.0.0.1:" + installation.server().httpsPort()).resolve(path);
      return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
  }
}
