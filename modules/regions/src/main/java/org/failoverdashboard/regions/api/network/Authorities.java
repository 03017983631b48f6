package org.failoverdashboard.regions.api.network;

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

/** Who may sign certificates of others: those that Java knows, or those of a file. */
public final class Authorities {
  private static final Logger LOG = System.getLogger(Authorities.class.getName());

  private Authorities() {}

  /**
   * @param file certificates (PEM); empty for those that Java knows
   * @throws IOException when it cannot be read, or holds no certificate
   */
  public static TrustManagerFactory of(Optional<Path> file) throws IOException {
    try {
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(file.isEmpty() ? null : store(file.get()));
      return managers;
    } catch (GeneralSecurityException unusable) {
      throw new IOException("it holds no usable certificate", unusable);
    }
  }

  /**
   * For connections to the world outside and within the company. Liberty's default context trusts
   * Liberty's own certificate alone.
   *
   * @param besides certificates (PEM) that are trusted as well as those that Java knows. Where they
   *     cannot be read the log says so, and only what they signed is not trusted
   * @param setting names that file in the log
   */
  public static SSLContext known(Optional<Path> besides, String setting) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers(besides, setting), null);
      return context;
    } catch (IOException | GeneralSecurityException impossible) {
      throw new IllegalStateException("this Java knows no authorities", impossible);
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
      LOG.log(Level.ERROR, setting + " is left out: " + besides.get(), unusable);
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
      throw new IOException("it holds no certificate");
    }
    return store;
  }
}
