package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionTest extends ClientFixture {
  @TempDir Path directory;

  @BeforeEach
  void respondToAlerts() {
    respond("/alerts", "200 {}");
  }

  @Test
  void sendsTheAdminPasswordOnlyToTheLocalInstance() {
    run(0, "alerts");
    assertThat(requests.getFirst().authorization()).startsWith("Basic ");
    run(2, "alerts --url " + url());
    assertThat(requests).isEmpty();
    run(2, "alerts --key-file " + directory.resolve("missing"));
    assertThat(requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsApiKeyFilesWrittenOnWindows(Charset encoding) throws IOException {
    settings.put("FAILOVER_API_KEY", "fdk_other");
    run(
        0,
        "alerts --key-file "
            + Files.write(directory.resolve("key"), "\uFEFFfdk_1\r\n".getBytes(encoding)));
    assertThat(requests.getFirst().authorization()).isEqualTo("Bearer fdk_1");
  }

  @Test
  void neverPrintsSecrets() {
    settings.put("FAILOVER_API_KEY", "fdk_secret\nsecond line");
    for (String options :
        List.of("", " --key-file fdk_secret", " --url " + url().replace("//", "//admin:secret@"))) {
      run(2, "alerts" + options);
      assertThat(err).isNotBlank().doesNotContain("secret");
    }
  }

  @Test
  void allowsPlainHttpOnlyOnLoopback() {
    assertThat(Stream.of("http://db", "http://127.0.0.1.invalid").map(URI::create))
        .allMatch(ConnectionOptions::isUnprotected);
    assertThat(Stream.of("https://db", "http://localhost:9080", "http://[::1]").map(URI::create))
        .noneMatch(ConnectionOptions::isUnprotected);
  }

  @Test
  void rejectsRedirectsAndResponsesFromOtherApplications() {
    for (String response : List.of("302 moved", "200 <html>", "200 {'open':[")) {
      respond("/alerts", response);
      run(1, "alerts");
      assertThat(requests).hasSize(1);
      assertThat(err).contains("Check the URL");
    }
  }

  @Test
  void verifiesTheCertificateAndTheHostName() throws Exception {
    CertificateAuthority authority = CertificateAuthority.in(directory);
    char[] password = CertificateAuthority.PASSWORD.toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(
        KeyStore.getInstance(authority.sign("server", "dns:localhost").store().toFile(), password),
        password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer httpsServer = HttpsServer.create();
    httpsServer.setHttpsConfigurator(new HttpsConfigurator(context));
    stopServer();
    serve(httpsServer);
    settings.put("FAILOVER_API_KEY", "fdk_1");
    settings.put("FAILOVER_URL", "https://localhost:" + server.getAddress().getPort());

    run(0, "alerts --ca-file " + authority.file());
    run(1, "alerts");
    assertThat(err).contains("--ca-file");
    run(1, "alerts --ca-file " + authority.file() + " --url " + url().replace("http", "https"));
    assertThat(requests).isEmpty();
  }
}
