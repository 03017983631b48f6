package org.failoverdashboard.access.internal;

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
import org.failoverdashboard.access.internal.sessions.SharedSigningKeys;
import org.failoverdashboard.access.internal.sessions.StoredSessionService;
import org.failoverdashboard.common.ControlDatabase;

/** Periodically reloads users, keys and revoked sessions, so that changes reach every instance. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class AccessRefreshTimer {
  private static final System.Logger LOG = System.getLogger(AccessRefreshTimer.class.getName());
  private static final long EVERY_MS = 2_000;

  private static final int EVERY_HALF_MINUTE = 15;

  @Inject private AccountCache accountCache;
  @Inject private SharedSigningKeys keys;
  @Inject private StoredSessionService sessions;
  @Inject private ApiKeyCache ring;
  @Inject private ApiKeyStore store;
  @Inject private ControlDatabase database;
  @Resource private TimerService timers;
  private int turns;

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("access", false));
  }

  @Timeout
  void read() {
    if (!database.migrated()) {
      return;
    }
    accountCache.refresh();
    sessions.refresh();
    keys.refresh();
    turns++;
    if (turns % EVERY_HALF_MINUTE == 0) {
      keepUsed();
      sessions.cleanUp();
    }
  }

  private void keepUsed() {
    try {
      store.used(ring.takeUsed());
    } catch (RuntimeException away) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot store the last use of API keys", away);
    }
  }
}
