package org.failoverdashboard.failover.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.failover.domain.Troubles;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.time.Allowance;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Records the leader instance's decisions about a failing cluster with their snapshots, so that
 * they can be replayed under another policy.
 */
final class DecisionRecorder implements ClusterSupervisor.DecisionListener {
  static final String TYPE = "cluster.considered";

  /**
   * Serializing a snapshot takes milliseconds, and virtual threads are not preempted (JEP 444). The
   * delay keeps that work out of the failover.
   */
  private static final Duration AFTER_FAILOVER = Duration.ofSeconds(1);

  private final Consumer<DomainEvent> listeners;
  private final Allowance fleet;
  private final ThreadFactory threads;
  private final Actor observer;
  private final Ids ids;
  private final Time time;
  private final Troubles troubles = new Troubles();

  /**
   * @param fleet how much may be recorded of all clusters together
   */
  DecisionRecorder(
      Consumer<DomainEvent> listeners,
      Allowance fleet,
      ThreadFactory threads,
      String observer,
      Ids ids,
      Time time) {
    this.listeners = listeners;
    this.fleet = fleet;
    this.threads = threads;
    this.observer = Actor.observer(observer);
    this.ids = ids;
    this.time = time;
  }

  @Override
  public void decided(Snapshot snapshot, Decision decision) {
    if (troubles.worthRecording(snapshot, decision, () -> fleet.take(snapshot.nowNanos()))) {
      threads.newThread(() -> recordLater(snapshot, decision)).start();
    }
  }

  private void recordLater(Snapshot snapshot, Decision decision) {
    try {
      time.sleep(AFTER_FAILOVER);
      record(snapshot, decision);
    } catch (InterruptedException stopped) {
      record(snapshot, decision);
      Thread.currentThread().interrupt();
    }
  }

  private void record(Snapshot snapshot, Decision decision) {
    Duration ago = Duration.ofNanos(time.nanoTime() - snapshot.nowNanos());
    listeners.accept(
        new DomainEvent(
            ids.next(),
            DomainEvent.viewStream(snapshot.observations().cluster().name()),
            TYPE,
            time.now().minus(ago),
            observer,
            null,
            decision.reason(),
            payload(snapshot, decision)));
  }

  private static Map<String, Object> payload(Snapshot snapshot, Decision decision) {
    Map<String, Object> payload = new HashMap<>();
    payload.put("rule", decision.rule());
    payload.put("outcome", decision.outcome().name());
    payload.put("diagnosis", snapshot.diagnosis().kind().name());
    List<String> vetoes = decision.vetoes().stream().map(Veto::guard).toList();
    payload.put("vetoes", vetoes);
    Loss loss = decision.loss();
    if (loss != null) {
      payload.put("loss_bytes", loss.bytes());
    }
    payload.put("snapshot", SnapshotPayload.of(snapshot));
    return payload;
  }
}
