package org.failoverdashboard.failover.internal.servers;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the HTTP clients for Patroni on first use, and again when the client certificate changes.
 */
final class PatroniHttpClients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  private final Inventory inventory;
  private final PatroniClientCertificate certificate;
  private @Nullable BoundedHttpClient client;
  private List<Certificate> certificateChain = List.of();

  PatroniHttpClients(Inventory inventory, PatroniClientCertificate certificate) {
    this.inventory = inventory;
    this.certificate = certificate;
  }

  /** A replaced client is left to the garbage collector, because a request may still use it. */
  synchronized BoundedHttpClient client(boolean tls) throws IOException {
    Optional<PrivateKeyEntry> key = tls ? certificate.current() : Optional.empty();
    List<Certificate> current = key.map(it -> List.of(it.getCertificateChain())).orElse(List.of());
    if (client == null || (tls && !current.equals(certificateChain))) {
      client = BoundedHttpClient.direct(createSslContext(key), CONNECT_TIMEOUT);
      certificateChain = current;
    }
    return client;
  }

  /** Server certificates are always verified, because requests carry a password. */
  private SSLContext createSslContext(Optional<PrivateKeyEntry> key) throws IOException {
    try {
      // The key store exists only in memory.
      char[] password = new char[0];
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      if (key.isPresent()) {
        store.setEntry("client", key.get(), new KeyStore.PasswordProtection(password));
      }
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, password);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys.getKeyManagers(),
          TrustedCertificates.of(inventory.tls().authorities()).getTrustManagers(),
          null);
      return context;
    } catch (GeneralSecurityException | IOException failure) {
      throw new IOException("check FAILOVER_NODES_CA_FILE: " + failure.getMessage(), failure);
    }
  }
}
