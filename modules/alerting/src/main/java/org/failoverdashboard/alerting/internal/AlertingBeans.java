package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.alerting.api.AlertService;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.LeaderlessAlerts;
import org.failoverdashboard.alerting.domain.NotificationFormatter;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.EmergencyApprovals;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.IncidentNoteService;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** Produces the CDI beans of the alerting module. */
@ApplicationScoped
class AlertingBeans {
  @Produces
  @Singleton
  @Typed({StoredAlerts.class, AlertService.class})
  StoredAlerts alerts(
      AlertTransactions transactions,
      ChannelRows rows,
      Inventory inventory,
      EventStore eventStore,
      IncidentService incidentService,
      IncidentNoteService notes,
      IdGenerator idGenerator,
      Time time) {
    return new StoredAlerts(
        transactions,
        rows,
        inventory::clusters,
        eventStore,
        (alert, actor) ->
            incidentService.running().stream()
                .filter(incident -> AlertRules.belongsTo(incident, alert))
                .forEach(incident -> notes.acknowledge(incident.id(), actor)),
        idGenerator,
        time);
  }

  /**
   * @param root the public URL of the dashboard; without it, notifications contain no links
   * @param caFile a PEM file with additional CA certificates
   */
  @Produces
  @Singleton
  NotificationSender sender(
      @Setting.Value(Setting.PUBLIC_URL) Optional<String> root,
      @Setting.Value(Setting.ALERTS_CA_FILE) Optional<String> caFile,
      @Setting.Value(Setting.ALERTS_PROXY) Optional<String> proxy,
      @Setting.Value(Setting.ALERTS_NO_PROXY) Optional<String> noProxy,
      ObjectMapper json,
      Time time) {
    NotificationFormatter formatter =
        new NotificationFormatter(root.orElse("").replaceFirst("/+$", ""));
    SSLContext tls =
        TrustedCertificates.sslContext(caFile.map(Path::of), "FAILOVER_ALERTS_CA_FILE");
    return new NotificationSender(
        formatter, json, tls, OutboundHttp.parse(proxy.orElse(""), noProxy.orElse("")), time);
  }

  @Produces
  @Singleton
  ControlDatabaseOutageNotifier outageNotifier(
      StoredChannels channels,
      StoredAlerts alerts,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      ReadinessService readiness,
      EmergencyApprovals approvals,
      InstanceRegistry instanceRegistry,
      PeerViews peerViews,
      NotificationSender sender,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    return new ControlDatabaseOutageNotifier(
        leader -> {
          if (!leader) {
            // Refreshes the cache of open alerts. The leader has just done so.
            alerts.open();
          }
          return channels.targets(leader);
        },
        new UnstoredAlerts(alerts::lastKnownOpen, sender, threads, idGenerator, time),
        new LeaderlessAlerts(
            instanceName,
            id -> readiness.latest(id).filter(Readiness::monitorOnly).isPresent(),
            approvals),
        instanceRegistry,
        peerViews,
        time);
  }
}
