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
  private static final Duration ASK_EVERY = Duration.ofMillis(200);
  private static final Set<String> CALM = Set.of("HEALTHY", "DEGRADED");

  private final LabDashboard system;
  private final Time time;
  private final Map<String, String> kinds = new HashMap<>();
  private final Map<String, Integer> suspicions = new TreeMap<>();
  private final Map<String, Long> termsBefore;
  private Duration worstAnswer = Duration.ZERO;
  private int unanswered;

  SoakMonitor(LabDashboard system, CommandContext commandContext) {
    this.system = system;
    this.time = commandContext.time();
    this.termsBefore = terms();
  }

  /** Watches for so long, while now and then something stops Failover Dashboard. */
  void during(Duration length, PauseInjector pauseInjector) {
    long end = time.nanoTime() + length.toNanos();
    long nextHiccup = time.nanoTime() + pauseInjector.nextCalm().toNanos();
    try {
      while (time.nanoTime() - end < 0) {
        ask();
        if (time.nanoTime() - nextHiccup >= 0) {
          pauseInjector.next();
          nextHiccup = time.nanoTime() + pauseInjector.nextCalm().toNanos();
        }
        time.sleep(ASK_EVERY);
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
    return Map.copyOf(suspicions);
  }

  Duration worstAnswer() {
    return worstAnswer;
  }

  /** How often it did not answer at all within its limit. */
  int unanswered() {
    return unanswered;
  }

  /** By how much the terms of all clusters together grew: every failover takes one. */
  long failovers() {
    long failovers = 0;
    for (Map.Entry<String, Long> now : terms().entrySet()) {
      failovers += now.getValue() - termsBefore.getOrDefault(now.getKey(), 0L);
    }
    return failovers;
  }

  private Map<String, Long> terms() {
    Map<String, Long> terms = new HashMap<>();
    for (JsonNode cluster : system.client().get("/api/v1/status").path("clusters")) {
      terms.put(cluster.path("name").asText(), cluster.path("term").asLong());
    }
    return terms;
  }

  private void ask() {
    long start = time.nanoTime();
    try {
      for (JsonNode cluster : system.client().get("/api/v1/status").path("clusters")) {
        note(cluster.path("name").asText(), cluster.path("diagnosis").path("kind").asText());
      }
      Duration took = Duration.ofNanos(time.nanoTime() - start);
      worstAnswer = took.compareTo(worstAnswer) > 0 ? took : worstAnswer;
    } catch (LabException silent) {
      unanswered++;
    }
  }

  private void note(String cluster, String kind) {
    String before = kinds.put(cluster, kind);
    if (!kind.equals(before) && !CALM.contains(kind)) {
      suspicions.merge(kind, 1, Integer::sum);
    }
  }
}
