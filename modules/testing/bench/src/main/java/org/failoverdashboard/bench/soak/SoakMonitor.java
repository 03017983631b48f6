package org.failoverdashboard.bench.soak;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Polls and counts cluster diagnoses during a soak test. */
final class SoakMonitor {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Set<String> NORMAL_DIAGNOSES = Set.of("HEALTHY", "DEGRADED");

  private final LabDashboard dashboard;
  private final Time time;
  private final Map<String, String> diagnosisByCluster = new HashMap<>();
  private final Map<String, Integer> suspicionCounts = new TreeMap<>();
  private final Map<String, Long> termsBefore;
  private Duration worstResponseTime = Duration.ZERO;
  private int failedPolls;

  SoakMonitor(LabDashboard dashboard, CommandContext commandContext) {
    this.dashboard = dashboard;
    this.time = commandContext.time();
    this.termsBefore = readTerms();
  }

  /** Watches for so long, while now and then something stops Failover Dashboard. */
  void monitorFor(Duration length, PauseInjector pauseInjector) {
    long endNanos = time.nanoTime() + length.toNanos();
    long nextPauseNanos = time.nanoTime() + pauseInjector.nextQuietTime().toNanos();
    try {
      while (time.nanoTime() - endNanos < 0) {
        pollStatus();
        if (time.nanoTime() - nextPauseNanos >= 0) {
          pauseInjector.injectNext();
          nextPauseNanos = time.nanoTime() + pauseInjector.nextQuietTime().toNanos();
        }
        time.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while soaking", e);
    }
  }

  /**
   * How often Failover Dashboard said of a cluster that it was neither healthy nor degraded, by
   * kind.
   */
  Map<String, Integer> suspicions() {
    return Map.copyOf(suspicionCounts);
  }

  Duration worstResponseTime() {
    return worstResponseTime;
  }

  /** How often it did not answer at all within its limit. */
  int failedPolls() {
    return failedPolls;
  }

  /** By how much the terms of all clusters together grew: every failover takes one. */
  long failovers() {
    long failoverCount = 0;
    for (Map.Entry<String, Long> now : readTerms().entrySet()) {
      failoverCount += now.getValue() - termsBefore.getOrDefault(now.getKey(), 0L);
    }
    return failoverCount;
  }

  private Map<String, Long> readTerms() {
    Map<String, Long> termsByCluster = new HashMap<>();
    for (JsonNode cluster : dashboard.client().get("/api/v1/status").path("clusters")) {
      termsByCluster.put(cluster.path("name").asText(), cluster.path("term").asLong());
    }
    return termsByCluster;
  }

  private void pollStatus() {
    long startNanos = time.nanoTime();
    try {
      for (JsonNode cluster : dashboard.client().get("/api/v1/status").path("clusters")) {
        recordDiagnosis(
            cluster.path("name").asText(), cluster.path("diagnosis").path("kind").asText());
      }
      Duration elapsed = Duration.ofNanos(time.nanoTime() - startNanos);
      worstResponseTime = elapsed.compareTo(worstResponseTime) > 0 ? elapsed : worstResponseTime;
    } catch (LabException failure) {
      failedPolls++;
    }
  }

  private void recordDiagnosis(String cluster, String kind) {
    String previousKind = diagnosisByCluster.put(cluster, kind);
    if (!kind.equals(previousKind) && !NORMAL_DIAGNOSES.contains(kind)) {
      suspicionCounts.merge(kind, 1, Integer::sum);
    }
  }
}
