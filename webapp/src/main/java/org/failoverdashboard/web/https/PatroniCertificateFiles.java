package org.failoverdashboard.web.https;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.jspecify.annotations.Nullable;

/** Reads the Patroni client certificate from PEM files, and reads it again after a renewal. */
@Dependent
class PatroniCertificateFiles implements PatroniClientCertificate {
  private static final System.Logger LOG =
      System.getLogger(PatroniCertificateFiles.class.getName());
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(5);

  private final Optional<Path> certificate;
  private final Optional<Path> key;
  private final Time time;
  private @Nullable PrivateKeyEntry loadedEntry;
  private long lastReadNanos;
  private boolean invalid;

  @Inject
  PatroniCertificateFiles(
      @Setting.Value(Setting.PATRONI_CERTIFICATE_FILE) Optional<String> certificate,
      @Setting.Value(Setting.PATRONI_KEY_FILE) Optional<String> key,
      Time time) {
    this.certificate = certificate.map(Path::of);
    this.key = key.or(() -> certificate).map(Path::of);
    this.time = time;
  }

  @Override
  public synchronized Optional<PrivateKeyEntry> current() throws IOException {
    if (certificate.isPresent()
        && (loadedEntry == null || time.nanoTime() - lastReadNanos >= RELOAD_INTERVAL.toNanos())) {
      lastReadNanos = time.nanoTime();
      reload(certificate.get(), key.orElseThrow());
    }
    return Optional.ofNullable(loadedEntry);
  }

  /** Keeps the previous pair on failure, because a renewal replaces the two files one at a time. */
  private void reload(Path certificateFile, Path keyFile) throws IOException {
    try {
      PemCertificateAndKey certificateAndKey = PemCertificateAndKey.read(certificateFile, keyFile);
      loadedEntry =
          new PrivateKeyEntry(
              certificateAndKey.key(), certificateAndKey.chain().toArray(Certificate[]::new));
      invalid = false;
    } catch (IOException error) {
      String message =
          "check FAILOVER_PATRONI_CERTIFICATE_FILE and FAILOVER_PATRONI_KEY_FILE: "
              + error.getMessage();
      if (loadedEntry == null) {
        throw new IOException(message, error);
      }
      if (!invalid) {
        LOG.log(Level.WARNING, "The previous client certificate stays in use; {0}", message);
      }
      invalid = true;
    }
  }
}
