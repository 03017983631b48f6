package org.failoverdashboard.common.network;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Builds TLS trust configurations from the JVM's default CAs or a PEM file. */
public final class TrustedCertificates {
  private static final Logger LOG = System.getLogger(TrustedCertificates.class.getName());

  private TrustedCertificates() {}

  /**
   * @param file PEM certificates; empty for the JVM's default CAs
   * @throws IOException if the file is unreadable or contains no certificate
   */
  public static TrustManagerFactory of(Optional<Path> file) throws IOException {
    try {
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(file.isEmpty() ? null : loadKeyStore(file.get()));
      return managers;
    } catch (GeneralSecurityException e) {
      throw new IOException("the file contains no usable certificate", e);
    }
  }

  /** Trusts only the CAs of {@link #of}. Liberty's default trusts only its own certificate. */
  public static SSLSocketFactory socketFactory(Optional<String> file) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, of(file.map(Path::of)).getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException("the file contains no usable certificate", e);
    }
  }

  /**
   * Creates a TLS context for outgoing connections. Liberty's default context trusts only its own
   * certificate.
   *
   * @param extraCaFile PEM certificates to trust in addition to the JVM's default CAs; an
   *     unreadable file is logged and ignored
   * @param setting identifies the file in the log
   */
  public static SSLContext sslContext(Optional<Path> extraCaFile, String setting) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, createTrustManagers(extraCaFile, setting), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("Cannot load the JVM's default CA certificates", e);
    }
  }

  private static TrustManager[] createTrustManagers(Optional<Path> extraCaFile, String setting)
      throws IOException, GeneralSecurityException {
    TrustManagerFactory managers = of(Optional.empty());
    TrustManager[] defaultManagers = managers.getTrustManagers();
    if (extraCaFile.isEmpty()) {
      return defaultManagers;
    }
    try {
      KeyStore trustStore = loadKeyStore(extraCaFile.get());
      for (TrustManager manager : defaultManagers) {
        if (manager instanceof X509TrustManager x509Manager) {
          for (Certificate authority : x509Manager.getAcceptedIssuers()) {
            trustStore.setCertificateEntry("known-" + trustStore.size(), authority);
          }
        }
      }
      managers.init(trustStore);
      return managers.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      LOG.log(
          Level.ERROR,
          setting + " is ignored because the file cannot be loaded: " + extraCaFile.get(),
          e);
      return defaultManagers;
    }
  }

  private static KeyStore loadKeyStore(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file)) {
      for (Certificate certificate :
          CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("authority-" + store.size(), certificate);
      }
    }
    if (store.size() == 0) {
      throw new IOException("the file contains no certificate");
    }
    return store;
  }
}
