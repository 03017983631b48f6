package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.supervise.operations.ManagerClient.ManagerResponse;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client against a Patroni that has {@code verify_client} set. */
class PatroniClientCertificateTest {
  private static final Node NODE =
      NodeFixtures.node(new UUID(0, 1), "n1", "here", new HostPort("127.0.0.1", 5432));
  private static final Cluster CLUSTER = Clusters.orders(new UUID(0, 2), List.of(NODE));
  private static Path authorityFile;
  private static SSLContext server;
  private static PrivateKeyEntry key;

  @BeforeAll
  static void createCertificates(@TempDir Path directory) throws Exception {
    CertificateAuthority authority = CertificateAuthority.in(directory);
    authorityFile = authority.file();
    char[] password = CertificateAuthority.PASSWORD.toCharArray();
    KeyStore store =
        KeyStore.getInstance(authority.sign("n1", "ip:127.0.0.1").store().toFile(), password);
    key = (PrivateKeyEntry) store.getEntry("default", new KeyStore.PasswordProtection(password));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    server = SSLContext.getInstance("TLS");
    server.init(
        keys.getKeyManagers(),
        TrustedCertificates.of(Optional.of(authorityFile)).getTrustManagers(),
        null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsMissingCertificateAndLoadsItOnceAdded(boolean certificateRequired) throws Exception {
    AtomicReference<PrivateKeyEntry> current = new AtomicReference<>();
    try (StandInPatroni patroni =
        StandInPatroni.withClientVerification(server, certificateRequired)) {
      PatroniRestClient client = client(patroni, "s:t", () -> Optional.ofNullable(current.get()));

      ManagerStatus statusWithoutCertificate = client.status(CLUSTER);
      assertThat(
              certificateRequired
                  ? statusWithoutCertificate.silence()
                  : statusWithoutCertificate.denial())
          .contains("FAILOVER_PATRONI_CERTIFICATE_FILE");
      assertThat(client.pause(CLUSTER, true).begun()).isFalse();

      current.set(key);
      assertThat(client.status(CLUSTER))
          .extracting(ManagerStatus::silence, ManagerStatus::denial)
          .containsOnlyNulls();
      assertThat(client.pause(CLUSTER, true).done()).isTrue();
    }
  }

  @Test
  void reportsAWrongPasswordWithoutChangingAnything() throws Exception {
    try (StandInPatroni patroni = StandInPatroni.withClientVerification(server, false)) {
      assertThat(client(patroni, "wrong", () -> Optional.of(key)).status(CLUSTER).denial())
          .contains("not authenticated");
      assertThat(patroni.requests).containsExactly("PATCH /config {}");
    }
  }

  @Test
  void sendsNothingIfTheCertificateCannotBeLoaded() throws Exception {
    try (StandInPatroni patroni = StandInPatroni.withClientVerification(server, false)) {
      PatroniClientCertificate damagedCertificate =
          () -> {
            throw new IOException("damaged key");
          };

      assertThat(client(patroni, "s:t", damagedCertificate).pause(CLUSTER, true))
          .isEqualTo(new ManagerResponse(false, false, "n1: cannot set up TLS; damaged key"));
      assertThat(patroni.requests).isEmpty();
    }
  }

  private static PatroniRestClient client(
      StandInPatroni patroni, String password, PatroniClientCertificate certificate) {
    Inventory inventory =
        new FixedInventory(CLUSTER) {
          @Override
          public Optional<PatroniApi> patroni(ClusterId id) {
            return Optional.of(
                new PatroniApi(true, patroni.port(), "op", password, List.of("127.0.0.1")));
          }

          @Override
          public ServerTls tls() {
            return new ServerTls(ServerTls.Mode.PREFER, Optional.of(authorityFile));
          }
        };
    return new PatroniRestClient(inventory, certificate);
  }
}
