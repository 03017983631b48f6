package org.failoverdashboard.web.sso;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.failoverdashboard.common.network.TrustedCertificates;

/**
 * Creates TLS socket factories for identity providers. They trust Java's default CAs or those in a
 * file, because Liberty's trust store holds only its own certificate.
 */
public final class TlsSocketFactories {
  private TlsSocketFactories() {}

  /**
   * @param caFile a PEM file of trusted CAs; empty for Java's defaults
   * @throws IOException if the file cannot be read or contains no certificate
   */
  public static SSLSocketFactory of(Optional<String> caFile) throws IOException {
    try {
      TrustManagerFactory managers = TrustedCertificates.of(caFile.map(Path::of));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException failure) {
      throw new IOException("it holds no usable certificate", failure);
    }
  }
}
