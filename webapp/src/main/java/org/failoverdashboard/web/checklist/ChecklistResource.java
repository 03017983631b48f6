package org.failoverdashboard.web.checklist;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.incidents.DrillHistory;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.checklist.ChecklistRules.ClusterFacts;
import org.failoverdashboard.web.checklist.ChecklistRules.InstallationFacts;
import org.failoverdashboard.web.https.ServedCertificate;
import org.failoverdashboard.web.live.status.InstanceStatusService;
import org.failoverdashboard.web.metrics.FleetMetrics;
import org.failoverdashboard.web.operations.ReadinessDetails;
import org.failoverdashboard.web.operations.ReadinessResource.ReadinessItem;
import org.jspecify.annotations.Nullable;

/** Collects the facts for the production checklist. */
@Path("checklist")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ChecklistResource {
  /**
   * @param notChecked names what Failover Dashboard cannot observe
   */
  public record Checklist(List<ChecklistItem> items, String notChecked) {}

  @Inject private Inventory inventory;
  @Inject private ReadinessDetails readinessDetails;
  @Inject private ReadinessService readiness;
  @Inject private ClientPaths paths;
  @Inject private DrillHistory drills;
  @Inject private GroupMonitor group;
  @Inject private InstanceStatusService instances;
  @Inject private ChannelService channels;
  @Inject private UserService users;
  @Inject private EventLog events;
  @Inject private FleetMetrics metrics;
  @Inject private Time time;

  @Inject
  @Setting.Value(Setting.HTTPS_CERTIFICATE_FILE)
  private Optional<String> certificateFile;

  @Inject
  @Setting.Value(Setting.HTTPS_HOST)
  private String httpsHost;

  @Inject
  @Setting.Value(Setting.HTTPS_PORT)
  private int httpsPort;

  @Inject
  @Setting.Value(Setting.NODES_TLS)
  private String nodesTls;

  @Inject
  @Setting.Value(Setting.PUBLIC_URL)
  private Optional<String> publicUrl;

  @GET
  @Operation(
      summary = "Verify the production checklist",
      description =
          "Settings and metrics are those of the responding instance. Clusters that are only monitored have no items.")
  @APIResponse(
      responseCode = "200",
      description = "The items of the installation, then of each cluster")
  public Checklist checklist() {
    InstallationFacts installation = installationFacts();
    List<ChecklistItem> items =
        new ArrayList<>(ChecklistRules.ofInstallation(installation, time.now()));
    Map<String, Instant> lastDrills = drills.lastDrills();
    List<Incident> incidents = readinessDetails.recentIncidents();
    for (Cluster cluster : inventory.clusters()) {
      ReadinessItem item = readinessDetails.of(cluster, incidents);
      if (!item.monitorOnly()) {
        items.addAll(
            ChecklistRules.ofCluster(
                clusterFacts(cluster, item, lastDrills.get(cluster.name())), installation));
      }
    }
    return new Checklist(items, ChecklistRules.NOT_CHECKED);
  }

  private InstallationFacts installationFacts() {
    return new InstallationFacts(
        group.status().orElse(null),
        (int) instances.now().stream().filter(it -> !it.lost()).count(),
        ServedCertificate.fetch(httpsHost, httpsPort).orElse(null),
        certificateFile.isPresent(),
        nodesTls,
        publicUrl.isPresent(),
        users.all().stream().anyMatch(it -> !it.name().equals("admin") && !it.disabled()),
        channels.all(),
        channels.untested(),
        metrics.lastScrape().orElse(null),
        events.page(EventLog.BACKUP_STREAM, null, 1).stream()
            .map(it -> it.event().at())
            .findFirst()
            .orElse(null));
  }

  private ClusterFacts clusterFacts(
      Cluster cluster, ReadinessItem item, @Nullable Instant lastDrill) {
    Optional<ClientPaths.AddressStatus> address = paths.address(cluster.id());
    List<ClientPaths.PoolerStatus> poolers = paths.poolers(cluster.id());
    List<ClientPaths.DnsStatus> names = paths.names(cluster.id());
    Optional<ClientPaths.CommandStatus> command = paths.command(cluster.id());
    Optional<String> unconfirmed =
        Stream.of(
                address.stream().filter(it -> it.routedTo() == null).map(it -> it.address()),
                poolers.stream().filter(it -> !it.problems().isEmpty()).map(it -> it.address()),
                names.stream().filter(it -> !it.problems().isEmpty()).map(it -> it.name()),
                command.stream()
                    .filter(it -> it.routedTo() == null || !it.problems().isEmpty())
                    .map(_ -> Setting.ROUTE_COMMAND.variable()))
            .flatMap(Function.identity())
            .findFirst();
    return new ClusterFacts(
        item,
        cluster.policy().observersRequired(),
        address.isPresent() || !poolers.isEmpty() || !names.isEmpty() || command.isPresent(),
        unconfirmed.map("The route through %s is not confirmed."::formatted).orElse(null),
        readiness.archives(cluster.id()),
        lastDrill);
  }
}
