package org.failoverdashboard.access.internal.sessions;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.domain.SessionIdleTimeout;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/** CDI producers for sessions. */
@ApplicationScoped
class SessionBeans {
  private static final System.Logger LOG = System.getLogger(SessionBeans.class.getName());
  private static final String HKDF_LABEL = "failover-dashboard refresh tokens";
  private static final int KEY_BYTES = 32;

  @Produces
  @Singleton
  @Typed({StoredSessionService.class, SessionService.class})
  StoredSessionService sessions(
      @Setting.Value(Setting.SECRET_KEY) Optional<String> secretKey,
      @Setting.Value(Setting.SECRET_KEY_PREVIOUS) Optional<String> previous,
      SessionStore store,
      ControlDatabase database,
      Event<DomainEvent> events,
      IdGenerator idGenerator,
      Time time) {
    return new StoredSessionService(
        store,
        () -> database.status().state() == ControlDatabase.State.READY,
        refreshTokenKey(secretKey),
        previous.filter(text -> !text.isBlank()).map(text -> deriveKey(decodeKey(text))),
        new SecureRandom(),
        events::fire,
        idGenerator,
        time);
  }

  @Produces
  @Singleton
  SessionIdleTimeout idle(@Setting.Value(Setting.SESSION_IDLE) Duration timeout) {
    return new SessionIdleTimeout(timeout);
  }

  void onDatabaseReady(
      @Observes ControlDatabaseReady ready, SharedSigningKeys keys, StoredSessionService sessions) {
    keys.refresh();
    sessions.refresh();
  }

  private static SecretKey refreshTokenKey(Optional<String> secretKey) {
    byte[] secret = new byte[KEY_BYTES];
    if (secretKey.isPresent()) {
      secret = decodeKey(secretKey.get());
    } else {
      LOG.log(
          System.Logger.Level.WARNING,
          "FAILOVER_SECRET_KEY is not set: all users must sign in again after a restart.");
      new SecureRandom().nextBytes(secret);
    }
    return deriveKey(secret);
  }

  private static byte[] decodeKey(String key) {
    return Base64.getDecoder().decode(key.strip());
  }

  /** Derives a separate key (HKDF, RFC 5869), so that encryption and tokens never share one. */
  private static SecretKey deriveKey(byte[] secret) {
    return new SecretKeySpec(Sha256.deriveKey(secret, HKDF_LABEL, KEY_BYTES), "HmacSHA256");
  }
}
