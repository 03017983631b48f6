package org.failoverdashboard.failover.internal;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.TokenBucket;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.failover.domain.DecisionRecordFilter;

/**
 * Records the leader instance's decisions about a failing cluster with their snapshots, so that
 * they can be replayed under another policy.
 */
@SingletonBean
final class DecisionRecorder {
  static final String EVENT_TYPE = "cluster.considered";

  /**
   * Serializing a snapshot takes milliseconds, and virtual threads are not preempted (JEP 444). The
   * delay keeps that work out of the failover.
   */
  private static final Duration DELAY_AFTER_FAILOVER = Duration.ofSeconds(1);

  /** The burst size and rate limit for the decisions of all clusters together. */
  private static final int MAX_BURST = 1_000;

  private static final double MAX_RECORDS_PER_SECOND = 50;

  private final Consumer<DomainEvent> eventSink;
  private final TokenBucket fleetRateLimit;
  private final ThreadFactory threads;
  private final Actor instanceActor;
  private final IdGenerator idGenerator;
  private final Time time;

  @Inject
  DecisionRecorder(
      Consumer<DomainEvent> eventSink,
      ThreadFactory threads,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      IdGenerator idGenerator,
      Time time) {
    this.eventSink = eventSink;
    this.fleetRateLimit = new TokenBucket(MAX_BURST, MAX_RECORDS_PER_SECOND, time.nanoTime());
    this.threads = threads;
    this.instanceActor = Actor.instance(instanceName);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Returns a listener for one cluster, which remembers what it has already recorded. */
  ClusterSupervisor.DecisionListener forCluster() {
    DecisionRecordFilter filter = new DecisionRecordFilter();
    return (snapshot, decision) -> {
      if (filter.worthRecording(
          snapshot, decision, () -> fleetRateLimit.tryAcquire(snapshot.nowNanos()))) {
        threads.newThread(() -> recordLater(snapshot, decision)).start();
      }
    };
  }

  private void recordLater(DecisionSnapshot snapshot, Decision decision) {
    try {
      time.sleep(DELAY_AFTER_FAILOVER);
      recordDecision(snapshot, decision);
    } catch (InterruptedException e) {
      recordDecision(snapshot, decision);
      Thread.currentThread().interrupt();
    }
  }

  private void recordDecision(DecisionSnapshot snapshot, Decision decision) {
    Duration snapshotAge = Duration.ofNanos(time.nanoTime() - snapshot.nowNanos());
    eventSink.accept(
        new DomainEvent(
            idGenerator.next(),
            DomainEvent.viewStream(snapshot.observations().cluster().name()),
            EVENT_TYPE,
            time.now().minus(snapshotAge),
            instanceActor,
            null,
            decision.reason(),
            buildPayload(snapshot, decision)));
  }

  private static Map<String, Object> buildPayload(DecisionSnapshot snapshot, Decision decision) {
    Map<String, Object> payload = new HashMap<>();
    payload.put("rule", decision.rule());
    payload.put("outcome", decision.outcome().name());
    payload.put("diagnosis", snapshot.diagnosis().kind().name());
    List<String> vetoes = decision.vetoes().stream().map(GuardVeto::guard).toList();
    payload.put("vetoes", vetoes);
    DataLoss loss = decision.loss();
    if (loss != null) {
      payload.put("loss_bytes", loss.bytes());
    }
    payload.put("snapshot", SnapshotPayload.of(snapshot));
    return payload;
  }
}
