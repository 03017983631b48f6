package org.failoverdashboard.web.access;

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
import org.failoverdashboard.access.api.SessionService;

/**
 * Marks sessions with an open page as active every 30 seconds, so that they do not reach the idle
 * timeout.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class SessionActivityTimer {
  private static final long EVERY_MS = 30_000;

  @Inject private WebSocketAuthorizer open;
  @Inject private SessionService sessionService;
  @Resource private TimerService timers;

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("open pages", false));
  }

  @Timeout
  void keep() {
    sessionService.markActive(open.userSessionIds());
  }
}
