package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region falls silent with the primaries of twelve clusters, and comes back. */
@Tag("regions")
@Tag("fault")
final class LostRegionIT {
  private static final String LOST_REGION = "eu-central-1";
  private static final int CLUSTER_COUNT = 12;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final SystemTime time = new SystemTime();

  /** Alertmanager receives each alert separately and groups them itself. */
  @Test
  void regionLossSendsOneAlertForAllClusters(@TempDir Path directory)
      throws IOException, InterruptedException {
    // A server that runs as another user has to get through.
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    try (LabDashboard dashboard = start(directory);
        NotificationReceivers notificationReceivers =
            new NotificationReceivers(
                new AdminRestClient(dashboard.program()),
                Files.createDirectories(directory.resolve("hearers")),
                "{}")) {
      forEachLink(dashboard, proxy -> proxy.fault(LinkFault.SILENT));
      notificationReceivers.awaitMessages(1);
      // Wait long enough for any other alert from that region to be sent.
      time.sleep(Duration.ofSeconds(30));
      forEachLink(dashboard, FaultProxy::heal);
      dashboard.awaitHealthy();
      Eventually.holds(
          "the resolution everywhere",
          TIMEOUT,
          () ->
              notificationReceivers.headlinesByChannel().entrySet().stream()
                  .allMatch(it ->
                      it.getKey().equals("alertmanager")
                          || it.getValue().stream()
                              .anyMatch(line -> line.startsWith("Resolved: Region"))));

      Map<String, List<String>> received = notificationReceivers.headlinesByChannel();
      received.remove("alertmanager");

      assertThat(received)
          .allSatisfy((channel, headlines) ->
              assertThat(headlines)
                  .as(channel)
                  // The lab's rejoin command does not inspect the WAL.
                  .filteredOn(it -> !it.contains("Review the loss"))
                  // Updates follow if failovers were still running at the first message.
                  .hasSizeLessThanOrEqualTo(4)
                  .filteredOn(it -> !it.startsWith("Update: Region eu-central-1"))
                  .satisfiesExactly(
                      firing ->
                          assertThat(firing)
                              .startsWith("Critical: Region eu-central-1 is unavailable")
                              .contains("shop-01", "shop-12"),
                      resolved ->
                          assertThat(resolved).startsWith("Resolved: Region eu-central-1")));
    }
  }

  /** With the default policy, an unresponsive asynchronous primary is not failed over. */
  @Test
  void clusterThatCannotFailOverIsReportedWithItsRegion(@TempDir Path directory)
      throws IOException, InterruptedException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    List<LabSpec> specs =
        List.of(
            DemoTopology.orders(directory),
            LabSpec.asynchronous(
                "catalog", directory.resolve("catalog"), LOST_REGION, "us-east-1"));
    try (LabDashboard dashboard =
            LabDashboard.start(
                Programs.labOptions(directory, Map.of()),
                specs,
                it ->
                    DemoTopology.withPolicies(
                        it, _ -> PolicyForm.EMPTY.with(PolicyField.WARM_UP_MS, 0L)),
                time);
        var transcript = new ChannelTranscript(dashboard.client());
        LabWriter writer =
            LabWriter.start(
                dashboard.lab().clusters().getFirst(),
                Duration.ofMillis(10),
                Duration.ofSeconds(2),
                time)) {
      time.sleep(Duration.ofSeconds(10));
      forEachLink(dashboard, proxy -> proxy.fault(LinkFault.SILENT));
      assertThat(transcript.await("Failover is blocked").event().toString())
          .contains("force a failover", "/incidents/");
      time.sleep(Duration.ofSeconds(40));
      assertThat(writer.latest().orElseThrow().node()).doesNotContain(LOST_REGION);
      assertThat(transcript.headlines()).doesNotContain("Resolved", "Closed");
      forEachLink(dashboard, FaultProxy::heal);
      dashboard.awaitHealthy();
      transcript.await("Resolved: Region");
      time.sleep(Duration.ofSeconds(10));

      String outage = "Region eu-central-1 is unavailable.*failover is blocked in catalog.*";
      assertThat(transcript.headlines().replaceAll(".*Review the loss.*\n", ""))
          .matches(
              "Critical: (%1$s.*down in orders.*\nUpdate: )?%1$s".formatted(outage)
                  + "Writes work in orders.*not yet ruled out: orders.*\n"
                  + "Resolved: Region eu-central-1.*2 of 2 nodes.*work in catalog, orders.*\n");
    }
  }

  private static void forEachLink(LabDashboard dashboard, Consumer<FaultProxy> action) {
    dashboard.lab().clusters().stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .filter(node -> node.region().equals(LOST_REGION))
        .flatMap((LabNode node) -> List.of(node.clientProxy(), node.replicationProxy()).stream())
        .forEach(action);
  }

  private LabDashboard start(Path directory) {
    LabDashboard.Options options =
        Programs.labOptions(directory, Map.of("FAILOVER_PASSWORD_ITERATIONS", "1000"));
    List<LabSpec> specs =
        IntStream.rangeClosed(1, CLUSTER_COUNT)
            .mapToObj("shop-%02d"::formatted)
            .map(name ->
                LabSpec.asynchronous(name, directory.resolve(name), LOST_REGION, "eu-west-1"))
            .toList();
    return LabDashboard.start(options, specs, UnaryOperator.identity(), time);
  }
}
