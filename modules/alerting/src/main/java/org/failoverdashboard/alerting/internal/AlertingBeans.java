package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.alerting.api.Alerts;
import org.failoverdashboard.alerting.api.Channels;
import org.failoverdashboard.alerting.domain.AlertTable;
import org.failoverdashboard.alerting.domain.NoticeBodies;
import org.failoverdashboard.failover.api.Observers;
import org.failoverdashboard.history.api.incidents.IncidentNotes;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.monitoring.api.sharing.Sights;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.EventStore;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.network.Authorities;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** Produces the CDI beans of the alerting module. */
@ApplicationScoped
class AlertingBeans {
  @Resource(lookup = AlertTimer.THREADS)
  private ManagedThreadFactory threads;

  @Produces
  @Singleton
  @Typed({StoredAlerts.class, Alerts.class})
  StoredAlerts alerts(
      Transactions transactions,
      ChannelRows rows,
      Inventory inventory,
      EventStore history,
      Incidents incidents,
      IncidentNotes notes,
      Ids ids,
      Time time) {
    return new StoredAlerts(
        transactions,
        rows,
        inventory::clusters,
        history,
        (alert, by) ->
            incidents.running().stream()
                .filter(incident -> AlertTable.comesOf(incident, alert))
                .forEach(incident -> notes.take(incident.id(), by)),
        ids,
        time);
  }

  /**
   * @param root the public URL of the dashboard; without it, notifications contain no links
   * @param authorities a PEM file with additional CA certificates
   */
  @Produces
  @Singleton
  NoticeSender post(
      @ConfigProperty(name = "failover.public.url") Optional<String> root,
      @ConfigProperty(name = "failover.alerts.ca.file") Optional<String> authorities,
      ObjectMapper json,
      Time time) {
    NoticeBodies bodies = new NoticeBodies(root.orElse("").replaceFirst("/+$", ""));
    SSLContext tls = Authorities.known(authorities.map(Path::of), "FAILOVER_ALERTS_CA_FILE");
    return new NoticeSender(bodies, json, tls, time);
  }

  @Produces
  @Singleton
  @Typed({StoredChannels.class, Channels.class})
  StoredChannels channels(
      Transactions transactions,
      ChannelRows rows,
      NoticeSender post,
      EventStore history,
      Inventory inventory,
      Ids ids,
      Time time) {
    return new StoredChannels(
        transactions, rows, post, history, name -> inventory.cluster(name), ids, time);
  }

  @Produces
  @Singleton
  Delivery delivery(
      Transactions transactions,
      ChannelRows rows,
      NoticeSender post,
      LiveState live,
      Inventory inventory,
      EventStore history,
      @ConfigProperty(name = "failover.observer") String observer,
      Ids ids,
      Time time) {
    return new Delivery(
        transactions,
        rows,
        post,
        live,
        inventory::clusters,
        history,
        Actor.observer(observer),
        threads,
        ids,
        time);
  }

  @Produces
  @Singleton
  AwayNotice awayNotice(
      StoredChannels channels,
      StoredAlerts alerts,
      Observers observers,
      Sights sights,
      NoticeSender post,
      Ids ids,
      Time time) {
    return new AwayNotice(
        leading -> {
          if (!leading) {
            // Refreshes the cache of open alerts. The leader has just done so.
            alerts.open();
          }
          return channels.targets(leading);
        },
        alerts::lasting,
        observers,
        sights,
        post,
        threads,
        ids,
        time);
  }
}
