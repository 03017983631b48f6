package org.failoverdashboard.web.https;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timeout;
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Checks the configured HTTPS certificate files for changes every few seconds. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class CertificateReloadTimer {
  private static final Logger LOG = System.getLogger(CertificateReloadTimer.class.getName());
  private static final long EVERY_MS = 5_000;

  @Resource private TimerService timers;

  @Resource(lookup = "failover/keystore")
  private String store;

  @Inject
  @ConfigProperty(name = "failover.https.certificate.file")
  private Optional<String> certificates;

  @Inject
  @ConfigProperty(name = "failover.https.key.file")
  private Optional<String> key;

  @Inject
  @ConfigProperty(name = "failover.keystore.password", defaultValue = "changeit")
  private String password;

  private Optional<CertificateFiles> files = Optional.empty();
  private boolean changed;
  private String told = "";

  @PostConstruct
  void start() {
    if (certificates.isPresent() != key.isPresent()) {
      LOG.log(
          Level.ERROR,
          "FAILOVER_HTTPS_CERTIFICATE_FILE and FAILOVER_HTTPS_KEY_FILE must be set"
              + " together. Only one is set, so it is ignored.");
      return;
    }
    files =
        certificates.map(file ->
            new CertificateFiles(
                Path.of(file), Path.of(key.orElseThrow()), Path.of(store), password));
    if (files.isPresent()) {
      timers.createIntervalTimer(0, EVERY_MS, new TimerConfig(null, false));
    }
  }

  @Timeout
  void checkFiles() {
    files.ifPresent(this::follow);
  }

  private synchronized void follow(CertificateFiles one) {
    try {
      boolean changes = one.updateKeyStore();
      if (changes) {
        LOG.log(Level.INFO, "HTTPS now uses the certificate in {0}", one.certificates());
      } else if (changed) {
        one.touch();
      }
      changed = changes;
      told = "";
    } catch (IOException wrong) {
      logOnce(String.valueOf(wrong.getMessage()));
    }
  }

  /** Logs an error unless it repeats the previous one. */
  private void logOnce(String wrong) {
    if (!wrong.equals(told)) {
      LOG.log(
          Level.ERROR,
          "Cannot load the HTTPS certificate, so the previous one stays in use: {0}",
          wrong);
      told = wrong;
    }
  }
}
