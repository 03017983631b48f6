package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Delays, freezes and kills the instance while all monitored servers are healthy. */
@Tag("failover")
@Tag("fault")
final class DisturbedInstanceIT {
  private static final Duration SOAK_TIME = Duration.ofSeconds(Long.getLong("soak.seconds", 30));
  private static final Duration MAX_JITTER = Duration.ofMillis(500);
  private static final int MAX_FREEZE_MS = 1_000;
  private static final int MAX_UPTIME_MS = 6_000;

  private final RunningSystem system = RunningSystem.get();
  private final LabDashboard dashboard = system.dashboard();
  private final SplittableRandom random = new SplittableRandom(Long.getLong("soak.seed", 1));

  @Test
  void jitterFreezesAndBusyCoresCauseNoFailover() throws Exception {
    dashboard.awaitHealthy();
    List<Long> termsBefore = terms();
    long endNanos = system.time().nanoTime() + SOAK_TIME.toNanos();
    BooleanSupplier running = () -> system.time().nanoTime() - endNanos < 0;
    for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
      Thread.ofPlatform().daemon().start(() -> spinWhile(running));
    }
    setJitter(MAX_JITTER);
    try {
      while (running.getAsBoolean()) {
        system.time().sleep(Duration.ofMillis(random.nextInt(MAX_UPTIME_MS)));
        dashboard.program().liberty().pause();
        system.time().sleep(Duration.ofMillis(random.nextInt(MAX_FREEZE_MS)));
        dashboard.program().liberty().resume();
      }
    } finally {
      dashboard.program().liberty().resume();
      setJitter(Duration.ZERO);
    }

    dashboard.awaitHealthy();
    assertThat(terms()).isEqualTo(termsBefore);
  }

  @Test
  void acknowledgedNoteSurvivesAKill() throws Exception {
    String path = "/api/v1/incidents/" + system.ensureIncident() + "/notes";
    DashboardClient.Answer note = dashboard.client().send("POST", path, "{\"text\": \"Kept\"}");
    dashboard.program().liberty().kill();
    dashboard.program().liberty().start();
    dashboard.awaitReady();

    assertThat(note.status()).isEqualTo(201);
    String countSql =
        "select count(*) from event where id = '%s'".formatted(note.body().path("id").asText());
    system.awaitCondition(
        "the note is stored",
        () -> Programs.controlDatabase(dashboard.program()).number(countSql) == 1);
  }

  private static void spinWhile(BooleanSupplier condition) {
    while (condition.getAsBoolean()) {
      Thread.onSpinWait();
    }
  }

  private void setJitter(Duration maxJitter) {
    for (LabCluster cluster : dashboard.lab().clusters()) {
      for (LabNode node : cluster.nodes()) {
        node.clientProxy().jitter(maxJitter, random.split());
        node.replicationProxy().jitter(maxJitter, random.split());
      }
    }
  }

  private List<Long> terms() {
    return dashboard.lab().clusters().stream()
        .map(cluster -> dashboard.status(cluster).required("term").asLong())
        .toList();
  }
}
