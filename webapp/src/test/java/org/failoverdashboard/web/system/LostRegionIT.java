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
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region falls silent with the primaries of twelve clusters, and comes back. */
@Tag("long")
@Tag("fault")
final class LostRegionIT {
  private static final String LOST = "eu-central-1";
  private static final int CLUSTERS = 12;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final SystemTime time = new SystemTime();

  /** An Alertmanager is told of each, and groups by itself. */
  @Test
  void isOneMessageForAllItsClusters(@TempDir Path directory)
      throws IOException, InterruptedException {
    // A server that runs as another user has to get through.
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    try (LabDashboard program = start(directory);
        NotificationReceivers notificationReceivers =
            new NotificationReceivers(
                new AdminRestClient(program.program()),
                Files.createDirectories(directory.resolve("hearers")),
                "{}")) {
      links(program, proxy -> proxy.fault(LinkFault.SILENT));
      awaitMessages(notificationReceivers, 1);
      // What else fails there would be told by now.
      time.sleep(Duration.ofSeconds(30));
      links(program, FaultProxy::heal);
      program.awaitHealthy();
      awaitMessages(notificationReceivers, 2);

      Map<String, List<String>> heard = notificationReceivers.heard();
      heard.remove("alertmanager");
      assertThat(heard)
          .allSatisfy((channel, headlines) ->
              assertThat(headlines)
                  .as(channel)
                  .satisfiesExactly(
                      begun ->
                          assertThat(begun)
                              .startsWith("Critical: Region eu-central-1 is unavailable")
                              .contains("Affected clusters (12)", "shop-01", "shop-12"),
                      over -> assertThat(over).startsWith("Resolved: Region eu-central-1")));
    }
  }

  private void awaitMessages(NotificationReceivers notificationReceivers, int each) {
    Eventually.holds(
        each + " messages everywhere",
        LIMIT,
        () -> notificationReceivers.heard().values().stream().allMatch(all -> all.size() >= each));
  }

  private static void links(LabDashboard program, Consumer<FaultProxy> change) {
    program.lab().clusters().stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .filter(node -> node.region().equals(LOST))
        .flatMap((LabNode node) -> List.of(node.clientProxy(), node.replicationProxy()).stream())
        .forEach(change);
  }

  private LabDashboard start(Path directory) {
    LabDashboard.Options options =
        Programs.inLab(directory, Map.of("FAILOVER_PASSWORD_ITERATIONS", "1000"));
    List<LabSpec> specs =
        IntStream.rangeClosed(1, CLUSTERS)
            .mapToObj("shop-%02d"::formatted)
            .map(name -> LabSpec.asynchronous(name, directory.resolve(name), LOST, "eu-west-1"))
            .toList();
    return LabDashboard.start(options, specs, UnaryOperator.identity(), time);
  }
}
