package org.failoverdashboard.web.webhook;

import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.events.EventSubscriptions;

/** Periodically delivers selected events to the webhook, if one is configured. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class WebhookTimer {
  private static final Logger LOG = System.getLogger(WebhookTimer.class.getName());
  private static final long EVERY_MS = 1_000;

  /** In how many turns another try makes sense. */
  private static final int PAUSE = 10;

  @Inject private EventSubscriptions subscriptions;
  @Inject private ControlDatabase database;
  @Inject private ObjectMapper json;
  @Resource private TimerService timers;

  @Inject
  @ConfigProperty(name = "failover.webhook.url")
  private Optional<URI> address;

  @Inject
  @ConfigProperty(name = "failover.webhook.authorization")
  private Optional<String> authorization;

  @Inject
  @ConfigProperty(name = "failover.alerts.ca.file")
  private Optional<String> authorities;

  @Inject
  @ConfigProperty(name = "failover.alerts.proxy")
  private Optional<String> proxy;

  @Inject
  @ConfigProperty(name = "failover.alerts.no.proxy")
  private Optional<String> noProxy;

  @Inject
  @ConfigProperty(
      name = "failover.webhook.events",
      defaultValue =
          "incident.confirmed,incident.blocked,incident.published,incident.streaming_again,"
              + "incident.recovered,incident.restored,incident.closed,cluster.writes_stalled,"
              + "operation.awaits_approval,cluster.switchover_called_off")
  private Set<String> types;

  private Optional<EventWebhook> webhook = Optional.empty();
  private int pause;

  @PostConstruct
  void start() {
    SSLContext tls =
        TrustedCertificates.sslContext(authorities.map(Path::of), "FAILOVER_ALERTS_CA_FILE");
    OutboundHttp outbound = OutboundHttp.parse(proxy.orElse(""), noProxy.orElse(""));
    webhook =
        address.map(uri -> new EventWebhook(uri, authorization.orElse(null), tls, outbound, json));
    if (webhook.isPresent()) {
      timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("webhook", false));
    }
  }

  @Timeout
  void due() {
    if (pause > 0) {
      pause--;
    } else if (database.migrated()) {
      webhook.ifPresent(this::deliver);
    }
  }

  private void deliver(EventWebhook one) {
    try {
      subscriptions.deliver("webhook", types, event -> one.accept(event) || isLater());
    } catch (HistoryUnavailableException away) {
      LOG.log(Level.DEBUG, "Webhook delivery is waiting for the control database", away);
    }
  }

  private boolean isLater() {
    pause = PAUSE;
    return false;
  }
}
