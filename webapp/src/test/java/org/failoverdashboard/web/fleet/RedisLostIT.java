package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Redis becomes unavailable to all instances. Decisions and pushes continue without it. */
@Tag("control-plane")
@Tag("fault")
final class RedisLostIT extends FleetTestBase {
  private static final Duration SLOW_LATENCY = Duration.ofSeconds(2);

  @AfterEach
  @Override
  void leaveWhole() {
    if (fleet.redis().pid().isEmpty()) {
      fleet.redis().start();
    }
    fleet.instances().forEach(it -> it.network().redisProxy().latency(Duration.ZERO));
    fleet.heal();
    awaitSharing();
  }

  @Test
  void failsOverAndPushesLiveUpdatesWhileRedisIsDown() throws SQLException {
    fleet.redis().kill();
    assertFailsOverAndPushes();
  }

  @Test
  void failsOverAndPushesLiveUpdatesWhileRedisIsSlow() throws SQLException {
    fleet.instances().forEach(it -> it.network().redisProxy().latency(SLOW_LATENCY));
    assertFailsOverAndPushes();
  }

  @Test
  void instancesRepopulateRedisAfterFlush() {
    fleet.flushRedis();

    Eventually.holds(
        "Redis to hold the view of every instance", () -> fleet.countRedisViews() == 3);
    awaitSharing();
  }

  private void assertFailsOverAndPushes() throws SQLException {
    LabNode oldPrimary = fleet.orders().primary().orElseThrow();
    List<PushRecorder> browsers = new ArrayList<>();
    try (LabWriter writer = fleet.startWriter()) {
      for (FleetInstance instance : fleet.instances()) {
        browsers.add(instance.listen());
        Eventually.holds(instance + " to say so", () -> instance.isDegraded("redis"));
      }
      oldPrimary.server().killHost();
      LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary);
      fleet.awaitWritesOn(writer, newPrimary);

      assertThat(writer.lostRows(newPrimary)).isEmpty();
      for (PushRecorder browser : browsers) {
        Eventually.holds("the new primary pushed", () -> receivedPrimary(browser, newPrimary));
        Eventually.holds(
            "the incident pushed", () -> !browser.messagesOfType("incident").isEmpty());
      }
    } finally {
      browsers.forEach(PushRecorder::close);
    }
  }

  private static boolean receivedPrimary(PushRecorder browser, LabNode primary) {
    return browser.messagesOfType("cluster").stream()
        .anyMatch(it -> it.path("cluster").path("primary").asText().equals(primary.name()));
  }

  /** Waits until every instance receives the views of all others again. */
  private void awaitSharing() {
    for (FleetInstance instance : fleet.instances()) {
      for (FleetInstance other : fleet.instances()) {
        Eventually.holds(
            instance + " to show what " + other + " sees",
            () -> !instance.instanceEntry(other.name()).path("sees").isEmpty());
      }
    }
  }
}
