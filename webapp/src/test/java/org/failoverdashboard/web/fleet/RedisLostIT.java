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

/** Redis goes away for all observers: what is decided and pushed goes on without it. */
@Tag("long")
@Tag("fault")
final class RedisLostIT extends FleetTestBase {
  private static final Duration SLOW = Duration.ofSeconds(2);

  @AfterEach
  @Override
  void leaveWhole() {
    if (fleet.redis().pid().isEmpty()) {
      fleet.redis().start();
    }
    fleet.observers().forEach(it -> it.network().toRedis().latency(Duration.ZERO));
    fleet.heal();
    awaitSharing();
  }

  @Test
  void downAFailoverIsDecidedAndPushedAsEver() throws SQLException {
    fleet.redis().kill();
    failsOverAndPushes();
  }

  @Test
  @Tag("long")
  void slowAFailoverIsDecidedAndPushedAsEver() throws SQLException {
    fleet.observers().forEach(it -> it.network().toRedis().latency(SLOW));
    failsOverAndPushes();
  }

  @Test
  void flushedItFillsAgainByItself() {
    fleet.flushRedis();

    Eventually.holds("Redis to hold what every observer sees", () -> fleet.viewsInRedis() == 3);
    awaitSharing();
  }

  private void failsOverAndPushes() throws SQLException {
    LabNode killed = fleet.orders().primary().orElseThrow();
    List<PushRecorder> browsers = new ArrayList<>();
    try (LabWriter writer = fleet.writer()) {
      for (FleetInstance observer : fleet.observers()) {
        browsers.add(observer.listen());
        Eventually.holds(observer + " to say so", () -> observer.degraded("redis"));
      }
      killed.server().killHost();
      LabNode promoted = fleet.awaitNewPrimary(killed);
      fleet.awaitWritesOn(writer, promoted);

      assertThat(writer.lostRows(promoted)).isEmpty();
      for (PushRecorder browser : browsers) {
        Eventually.holds("the new primary pushed", () -> pushes(browser, promoted));
        Eventually.holds("the incident pushed", () -> !browser.of("incident").isEmpty());
      }
    } finally {
      browsers.forEach(PushRecorder::close);
    }
  }

  private static boolean pushes(PushRecorder browser, LabNode primary) {
    return browser.of("cluster").stream()
        .anyMatch(it -> it.path("cluster").path("primary").asText().equals(primary.name()));
  }

  /** Waits until every observer hears from every other again. */
  private void awaitSharing() {
    for (FleetInstance observer : fleet.observers()) {
      for (FleetInstance other : fleet.observers()) {
        Eventually.holds(
            observer + " to show what " + other + " sees",
            () -> !observer.shows(other.name()).path("sees").isEmpty());
      }
    }
  }
}
