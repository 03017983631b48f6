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
      managers.init(file.isEmpty() ? null : store(file.get()));
      return managers;
    } catch (GeneralSecurityException unusable) {
      throw new IOException("the file contains no usable certificate", unusable);
    }
  }

  /**
   * Creates a TLS context for outgoing connections. Liberty's default context trusts only its own
   * certificate.
   *
   * @param besides PEM certificates to trust in addition to the JVM's default CAs; an unreadable
   *     file is logged and ignored
   * @param setting identifies the file in the log
   */
  public static SSLContext sslContext(Optional<Path> besides, String setting) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers(besides, setting), null);
      return context;
    } catch (IOException | GeneralSecurityException impossible) {
      throw new IllegalStateException("Cannot load the JVM's default CA certificates", impossible);
    }
  }

  private static TrustManager[] managers(Optional<Path> besides, String setting)
      throws IOException, GeneralSecurityException {
    TrustManagerFactory managers = of(Optional.empty());
    TrustManager[] known = managers.getTrustManagers();
    if (besides.isEmpty()) {
      return known;
    }
    try {
      KeyStore all = store(besides.get());
      for (TrustManager each : known) {
        if (each instanceof X509TrustManager trusting) {
          for (Certificate authority : trusting.getAcceptedIssuers()) {
            all.setCertificateEntry("known-" + all.size(), authority);
          }
        }
      }
      managers.init(all);
      return managers.getTrustManagers();
    } catch (IOException | GeneralSecurityException unusable) {
      LOG.log(
          Level.ERROR,
          setting + " is ignored because the file cannot be loaded: " + besides.get(),
          unusable);
      return known;
    }
  }

  private static KeyStore store(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file)) {
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("authority-" + store.size(), each);
      }
    }
    if (store.size() == 0) {
      throw new IOException("the file contains no certificate");
    }
    return store;
  }
}
