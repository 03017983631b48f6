package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpSenderTest {
  private static final String TRUST_STORE_PROPERTY = "javax.net.ssl.trustStore";

  private final Receiver receiver = new Receiver();
  private final HttpSender sender = senderTrusting(Optional.empty());

  @AfterEach
  void close() {
    receiver.close();
  }

  @ParameterizedTest
  @CsvSource({
    "200, Delivered",
    "202, Delivered",
    "302, Refused",
    "400, Refused",
    "401, Refused",
    "404, Refused",
    "408, RetryLater",
    "429, RetryLater",
    "500, RetryLater",
    "503, RetryLater"
  })
  void mapsHttpStatusToDeliveryResult(int status, String kind) throws InterruptedException {
    receiver.enqueueStatus(status);

    assertThat(send(receiver.address()).getClass().getSimpleName()).isEqualTo(kind);
  }

  /** In its usual form (RFC 9110, section 10.2.3), and never for longer than ten minutes. */
  @ParameterizedTest
  @CsvSource({"120, 120", ", 0", "86400, 600", "'Sun, 20 Dec 2026 03:00:00 GMT', 0"})
  void readsRetryAfterHeader(@Nullable String retryAfter, int seconds) throws InterruptedException {
    receiver.setRetryAfter(retryAfter);
    receiver.enqueueStatus(429);

    assertThat(send(receiver.address()))
        .isEqualTo(
            new DeliveryResult.RetryLater(
                "The receiver returned HTTP 429", Duration.ofSeconds(seconds)));
  }

  @Test
  void reportsConnectionFailure() throws InterruptedException {
    String address = receiver.address();
    receiver.close();

    assertThat(send(address))
        .isInstanceOfSatisfying(
            DeliveryResult.RetryLater.class,
            later -> assertThat(later.why()).isEqualTo("Could not connect to the receiver"));
  }

  /** The error is shown to every user who can see the channel, and is sent to other channels. */
  @Test
  void omitsInvalidSecretFromError() throws InterruptedException {
    assertThat(send(receiver.address(), "Bearer €42"))
        .isInstanceOfSatisfying(
            DeliveryResult.Refused.class,
            refused -> assertThat(refused.why()).doesNotContain("42"));
  }

  /** Slack's certificate is signed by one of those that Java knows, a company's own by itself. */
  @Test
  void trustsDefaultAndPrivateCertificateAuthorities(@TempDir Path directory)
      throws GeneralSecurityException, IOException, InterruptedException {
    CertificateAuthority publicAuthority = CertificateAuthority.in(directory.resolve("world"));
    CertificateAuthority privateAuthority = CertificateAuthority.in(directory.resolve("company"));
    ServerCertificate publicCertificate = publicAuthority.sign("slack", "ip:127.0.0.1");
    ServerCertificate privateCertificate = privateAuthority.sign("alertmanager", "ip:127.0.0.1");
    String before = System.getProperty(TRUST_STORE_PROPERTY, "");
    System.setProperty(
        TRUST_STORE_PROPERTY, createTrustStore(publicAuthority, directory).toString());
    try {
      HttpSender defaultSender = senderTrusting(Optional.empty());
      HttpSender privateCaSender = senderTrusting(Optional.of(privateAuthority.file()));

      assertThat(sendOverTls(defaultSender, publicCertificate))
          .isInstanceOf(DeliveryResult.Delivered.class);
      assertThat(sendOverTls(defaultSender, privateCertificate))
          .isInstanceOfSatisfying(
              DeliveryResult.RetryLater.class,
              later -> assertThat(later.why()).contains("set FAILOVER_ALERTS_CA_FILE"));
      assertThat(sendOverTls(privateCaSender, publicCertificate))
          .isInstanceOf(DeliveryResult.Delivered.class);
      assertThat(sendOverTls(privateCaSender, privateCertificate))
          .isInstanceOf(DeliveryResult.Delivered.class);
      assertThat(
              sendOverTls(
                  senderTrusting(Optional.of(directory.resolve("missing.pem"))), publicCertificate))
          .isInstanceOf(DeliveryResult.Delivered.class);
    } finally {
      System.setProperty(TRUST_STORE_PROPERTY, before);
    }
  }

  @Test
  void offersNoProtocolUpgradeOverPlainHttp() throws InterruptedException {
    send(receiver.address());

    assertThat(receiver.lastHeaders()).containsKey("Content-type").doesNotContainKey("Upgrade");
  }

  @Test
  void usesProxyExceptForListedHosts() throws InterruptedException {
    ChannelTarget target = target(receiver.address(), "");
    try (Receiver proxy = new Receiver()) {
      senderWithProxy(proxy, "").send(target, Map.of());
      assertThat(proxy.lastHeaders().getFirst("Proxy-Authorization"))
          .isEqualTo("Basic YW5uOnBAc3M=");
      assertThat(receiver.acceptedBodies()).isEmpty();

      senderWithProxy(proxy, "127.0.0.0/8").send(target, Map.of());
      assertThat(receiver.acceptedBodies()).hasSize(1);
      assertThat(receiver.lastHeaders()).doesNotContainKey("Proxy-authorization");
    }
  }

  @Test
  void retriesAfterProxyFailuresAndNamesTheProxy() throws InterruptedException {
    ChannelTarget target = target(receiver.address(), "");
    HttpSender unreachableSender;
    try (Receiver proxy = new Receiver()) {
      unreachableSender = senderWithProxy(proxy, "");
      proxy.enqueueStatus(407);
      assertThat(senderWithProxy(proxy, "").send(target, Map.of()))
          .isInstanceOfSatisfying(
              DeliveryResult.RetryLater.class,
              later -> assertThat(later.why()).contains("FAILOVER_ALERTS_PROXY"));
    }
    assertThat(unreachableSender.send(target, Map.of()))
        .isEqualTo(new DeliveryResult.RetryLater("Could not connect to the proxy", Duration.ZERO));
  }

  private static HttpSender senderWithProxy(Receiver proxy, String noProxy) {
    String url = "http://ann:p%40ss@" + URI.create(proxy.address()).getAuthority();
    return new HttpSender(
        new JsonMapper(),
        TrustedCertificates.sslContext(Optional.empty(), ""),
        OutboundHttp.parse(url, noProxy));
  }

  private static HttpSender senderTrusting(Optional<Path> caFile) {
    return new HttpSender(
        new JsonMapper(),
        TrustedCertificates.sslContext(caFile, "a setting"),
        OutboundHttp.DEFAULT);
  }

  private static Path createTrustStore(CertificateAuthority authority, Path directory)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(authority.file())) {
      store.setCertificateEntry(
          "world", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    Path file = directory.resolve("cacerts");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, new char[0]);
    }
    return file;
  }

  private static DeliveryResult sendOverTls(HttpSender sender, ServerCertificate certificate)
      throws InterruptedException {
    try (Receiver tlsReceiver = Receiver.overTls(certificate)) {
      return sender.send(target(tlsReceiver.address(), ""), Map.of("a", 1));
    }
  }

  private DeliveryResult send(String address) throws InterruptedException {
    return send(address, "");
  }

  private DeliveryResult send(String address, String secret) throws InterruptedException {
    return sender.send(target(address, secret), Map.of("a", 1));
  }

  private static ChannelTarget target(String address, String secret) {
    return new ChannelTarget(ChannelType.WEBHOOK, address, secret, "", "", List.of());
  }
}
