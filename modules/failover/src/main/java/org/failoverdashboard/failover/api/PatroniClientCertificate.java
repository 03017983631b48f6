package org.failoverdashboard.failover.api;

import java.io.IOException;
import java.security.KeyStore.PrivateKeyEntry;
import java.util.Optional;

/** Provides the TLS client certificate for Patroni's {@code verify_client} setting. */
@FunctionalInterface
public interface PatroniClientCertificate {
  PatroniClientCertificate NONE = Optional::empty;

  /**
   * Returns the current key and certificate chain; empty if none is configured.
   *
   * @throws IOException if they cannot be loaded
   */
  Optional<PrivateKeyEntry> current() throws IOException;
}
