package org.failoverdashboard.core.supervise.incidents;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Emits the events of one open incident. The first event is emitted only once the suspicion has
 * lasted or is confirmed, and is backdated to the start of the failure.
 */
public final class OpenIncident {
  /** The incident kind for a primary that responds but does not complete writes. */
  private static final String STALL_KIND = "STALL";

  private final UUID id;
  private final String cluster;
  private final String primary;
  private final String region;
  private final OptionalLong startNanos;
  private OptionalLong outageSinceNanos;
  private final Actor instanceActor;
  private final EventEmitter emitter;
  private final Set<IncidentPhase> reportedPhases = EnumSet.noneOf(IncidentPhase.class);
  private final FalseAlarmDetector falseAlarms = new FalseAlarmDetector();

  /** How the primary was last seen to fail, as event fields. */
  private Map<String, Object> cause = Map.of();

  private boolean primaryDead;
  private String blockerKey = "";
  private boolean stored;
  private boolean closesLocally;
  private boolean relapse;
  private BooleanSupplier leading = () -> true;
  private boolean awaitsLeadership;

  /** Has the incident's age at the takeover, if another instance or none led when it began. */
  private Map<String, Object> takeover = Map.of();

  /**
   * @param primary the suspected node's name; empty if there is no primary
   * @param region its region; empty if already recorded
   * @param startNanos when it became unusable; empty if this instance did not observe that
   */
  public OpenIncident(
      UUID id,
      String cluster,
      String primary,
      String region,
      OptionalLong startNanos,
      Actor instanceActor,
      EventEmitter emitter) {
    this.id = id;
    this.cluster = cluster;
    this.primary = primary;
    this.region = region;
    this.startNanos = startNanos;
    this.outageSinceNanos = startNanos;
    this.instanceActor = instanceActor;
    this.emitter = emitter;
  }

  /** Marks the events that are emitted while this instance is not the leader. */
  public OpenIncident withLeadership(BooleanSupplier isLeading) {
    leading = isLeading;
    return this;
  }

  /** Returns the continuation of this recovered incident, for an outage that began at that time. */
  public OpenIncident relapsedAt(long nanos, String primaryRegion) {
    OpenIncident next =
        new OpenIncident(id, cluster, primary, primaryRegion, startNanos, instanceActor, emitter);
    next.outageSinceNanos = OptionalLong.of(nanos);
    next.relapse = true;
    return next;
  }

  /** Returns whether a failover or switchover was attempted. */
  public boolean hasActed() {
    return reportedPhases.contains(IncidentPhase.CONFIRMED)
        || reportedPhases.contains(IncidentPhase.REQUESTED);
  }

  public UUID id() {
    return id;
  }

  /** Returns whether the incident has lasted this long. A resumed incident always has. */
  public boolean lasts(Duration minDuration) {
    OptionalLong sinceNanos = relapse ? outageSinceNanos : startNanos;
    return sinceNanos.isEmpty()
        || emitter.nanoTime() - sinceNanos.getAsLong() >= minDuration.toNanos();
  }

  /**
   * Adds the age in ms if this instance observed the start. Measuring from a takeover would
   * understate the outage, so readers then use the event times.
   */
  Map<String, Object> withElapsed(Map<String, Object> payload) {
    return withElapsedField("elapsed_ms", startNanos, payload);
  }

  /**
   * Marks the start of the write outage, which in a switchover follows the start of the incident.
   */
  void markOutageStart() {
    outageSinceNanos = OptionalLong.of(emitter.nanoTime());
  }

  /** Sets the observed start of the outage. Ignored once it is recorded, and after a takeover. */
  public void outageBegan(OptionalLong nanos) {
    if (startNanos.isPresent() && !reportedPhases.contains(IncidentPhase.QUIESCED)) {
      outageSinceNanos = OptionalLong.of(nanos.orElseGet(emitter::nanoTime));
    }
  }

  /** Adds the duration of the write outage in ms, if this instance observed its start. */
  public Map<String, Object> withOutage(String name, Map<String, Object> payload) {
    return withElapsedField(name, outageSinceNanos, payload);
  }

  private Map<String, Object> withElapsedField(
      String name, OptionalLong startNanos, Map<String, Object> payload) {
    Map<String, Object> fullPayload = new HashMap<>(payload);
    startNanos.ifPresent(nanos -> fullPayload.put(name, (emitter.nanoTime() - nanos) / 1e6));
    return fullPayload;
  }

  public boolean recorded() {
    return !reportedPhases.isEmpty();
  }

  /** Name of the node that is suspected; empty when the cluster has none. */
  public String primary() {
    return primary;
  }

  /** Returns whether the control database lists the incident as open. */
  public boolean stored() {
    return stored;
  }

  public void setStored(boolean now) {
    stored = now;
  }

  /** Returns whether this instance must close the incident, because no other may know it. */
  public boolean closesLocally() {
    return closesLocally;
  }

  /** Notes that the incident was emitted but could not be stored. */
  public void markLocal() {
    closesLocally = true;
  }

  /** Whether its new primary writes, and waits for a standby to confirm that. */
  public boolean awaitsStandby() {
    return reportedPhases.contains(IncidentPhase.AWAITING_STANDBY)
        && !reportedPhases.contains(IncidentPhase.WRITABLE);
  }

  /** Notes that the first event was emitted earlier. */
  public void markResumed() {
    reportedPhases.add(IncidentPhase.SUSPECTED);
    falseAlarms.ruleOut();
  }

  /** Collects the facts about the primary that later events state. */
  public void observe(DecisionSnapshot snapshot) {
    falseAlarms.observe(snapshot);
    primaryDead = snapshot.diagnosis().kind() == Kind.PRIMARY_DEAD;
    cause =
        snapshot
            .primary()
            .flatMap(NodeObservations::failure)
            .map(it ->
                Map.<String, Object>of(
                    "failure", StoredNames.of(it.kind()), "shut_down", it.shutdownNanos() != null))
            .orElse(Map.of());
  }

  public void recovered(String reason) {
    boolean falseAlarm = falseAlarms.isFalseAlarm() && !hasActed();
    phase(IncidentPhase.RECOVERED, instanceActor, reason, Map.of("false_alarm", falseAlarm));
  }

  public void suspected(Diagnosis diagnosis) {
    reportSuspected(
        diagnosis.evidence(),
        diagnosis.kind() == Kind.COMMITS_STALLED || diagnosis.kind() == Kind.WRITES_STALLED
            ? Map.of("kind", STALL_KIND)
            : Map.of());
  }

  private void reportSuspected(String evidence, Map<String, Object> details) {
    if (reportedPhases.add(IncidentPhase.SUSPECTED)) {
      Map<String, Object> payload = new HashMap<>(details);
      long sinceNanos = outageSinceNanos.orElseGet(emitter::nanoTime);
      payload.putAll(Map.of("primary", primary, "region", region, "evidence", evidence));
      startNanos.ifPresent(start -> payload.put("elapsed_ms", (sinceNanos - start) / 1e6));
      emitter.write(
          relapse ? emitter.newId() : id,
          cluster,
          relapse ? IncidentPhase.RELAPSE_TYPE : type(IncidentPhase.SUSPECTED),
          emitter.toInstant(sinceNanos),
          instanceActor,
          id,
          evidence,
          withIsolation(payload));
    }
  }

  private Map<String, Object> withIsolation(Map<String, Object> payload) {
    if (!leading.getAsBoolean()) {
      payload.put(IncidentPhase.ISOLATED_FIELD, true);
    }
    return payload;
  }

  /** Notes when this instance becomes the leader, because the failover had to wait for that. */
  public void observeLeadership() {
    boolean isLeading = leading.getAsBoolean();
    if (isLeading && awaitsLeadership) {
      takeover = withOutage("takeover_ms", Map.of());
    }
    awaitsLeadership = !isLeading;
  }

  public void confirmed(DecisionSnapshot snapshot, Decision decision) {
    observe(snapshot);
    Map<String, Object> payload = DecisionPayload.of(decision);
    payload.putAll(takeover);
    payload.putAll(cause);
    payload.put("automatic", snapshot.circumstances().request() == null);
    payload.put("evidence", snapshot.diagnosis().evidence());
    phase(IncidentPhase.CONFIRMED, Actor.rule(decision.rule()), decision.reason(), payload);
  }

  public void phase(IncidentPhase phase, Actor actor, String reason, Map<String, Object> payload) {
    if (!reportedPhases.add(phase)) {
      return;
    }
    emitPhase(phase, actor, reason, withElapsed(payload));
  }

  /**
   * Emits a blocked event, unless its rule and guards are unchanged.
   *
   * @param actionDelay the time until the automatic failover; empty if none will start
   */
  public void blocked(Decision decision, Optional<Duration> actionDelay) {
    List<String> guardIds = decision.vetoes().stream().map(GuardVeto::guard).toList();
    Map<String, Object> payload = DecisionPayload.of(decision);
    actionDelay.ifPresent(time -> payload.put("acts_in_ms", time.toMillis()));
    payload.putAll(primaryDead ? cause : Map.of());
    String newBlockerKey = decision.rule() + guardIds + actionDelay.isPresent() + primaryDead;
    reportBlocked(newBlockerKey, decision.rule(), decision.reason(), payload);
  }

  public void blocked(String rule, String reason, Map<String, Object> payload) {
    reportBlocked(rule, rule, reason, payload);
  }

  public boolean isBlocked() {
    return !blockerKey.isEmpty();
  }

  private void reportBlocked(String key, String rule, String reason, Map<String, Object> payload) {
    reportSuspected(reason, Map.of());
    if (key.equals(blockerKey)) {
      return;
    }
    blockerKey = key;
    Map<String, Object> fullPayload = withElapsed(payload);
    fullPayload.put("rule", rule);
    fullPayload.put("reason", reason);
    emitPhase(IncidentPhase.BLOCKED, Actor.rule(rule), reason, fullPayload);
  }

  private void emitPhase(
      IncidentPhase phase, Actor actor, String reason, Map<String, Object> payload) {
    if (phase == IncidentPhase.REQUESTED) {
      emitter.emitFirstEvent(id, cluster, type(phase), actor, reason, payload);
    } else {
      emitter.write(cluster, type(phase), actor, id, reason, withIsolation(payload));
    }
  }

  /** Returns the event type of a phase. */
  public static String type(IncidentPhase phase) {
    return "incident." + StoredNames.of(phase).toLowerCase(Locale.ROOT);
  }

  /** Returns a listener that records a failover's progress in this incident. */
  public SwitchoverListener report(String clusterName, long term) {
    return new PhaseReport(clusterName, term);
  }

  /** Records a failover's progress as incident events. */
  private final class PhaseReport implements SwitchoverListener {
    private final String clusterName;
    private final long term;

    PhaseReport(String clusterName, long term) {
      this.clusterName = clusterName;
      this.term = term;
    }

    private void report(IncidentPhase phase, String reason, Map<String, Object> payload) {
      phase(phase, instanceActor, reason, payload);
    }

    @Override
    public void intended(FailoverStep step, Collection<Node> nodes) {
      if (step == FailoverStep.QUIESCE) {
        markOutageStart();
      }
      emitStep("failover.step_intended", step, sortedNames(nodes), step.description());
    }

    @Override
    public void failed(FailoverStep step, Node node, String reason) {
      emitStep("failover.step_failed", step, List.of(node.name()), reason);
    }

    private void emitStep(String type, FailoverStep step, List<String> nodes, String reason) {
      Map<String, Object> payload =
          withElapsed(Map.of("step", StoredNames.of(step), "nodes", nodes, "term", term));
      emitter.write(clusterName, type, instanceActor, id, reason, payload);
    }

    @Override
    public void replaying(Node standby, long remainingBytes, @Nullable Duration remainingTime) {
      Map<String, Object> payload =
          withElapsed(
              Map.of("node", standby.name(), "remaining_bytes", remainingBytes, "term", term));
      String reason =
          "%s has %s of WAL left to replay"
              .formatted(standby.name(), UnitFormat.bytes(remainingBytes));
      if (remainingTime != null) {
        payload.put("remaining_ms", remainingTime.toMillis());
        reason +=
            ", which takes about "
                + UnitFormat.time(Duration.ofSeconds(remainingTime.toSeconds() + 1));
      }
      // The report ends a blocked state, so a later block by the same rule must be emitted.
      blockerKey = "";
      emitter.write(clusterName, "failover.replay_awaited", instanceActor, id, reason, payload);
    }

    @Override
    public void fenced(String method) {
      report(IncidentPhase.FENCED, method, Map.of("how", method));
    }

    @Override
    public void notFenced(String reason) {
      report(
          IncidentPhase.NOT_FENCED,
          "the former primary may still acknowledge writes: " + reason,
          Map.of());
    }

    @Override
    public void promoted(
        Node node,
        NodeOperations.Promoted promoted,
        @Nullable DataLoss loss,
        boolean lossUnverified) {
      Map<String, Object> payload = new HashMap<>();
      payload.put("node", node.name());
      payload.put("timeline", promoted.timeline());
      payload.put("lsn", promoted.position().toString());
      payload.put("awaits_protection", true);
      if (lossUnverified) {
        payload.put("loss", "not ruled out until the former primary's WAL is inspected");
        payload.put("loss_excluded", false);
        payload.put("loss_unverified", true);
      } else if (loss != null) {
        // Do not report zero bytes if a loss cannot be ruled out.
        if (loss.bytes() > 0 || (!loss.isAtRisk() && loss.exempt().isEmpty())) {
          payload.put("loss_bytes", loss.bytes());
        }
        if (loss instanceof DataLoss.Bounded bounded) {
          payload.put("loss_limit_bytes", bounded.limitBytes());
        }
        payload.put("loss", loss.describe());
        payload.put("loss_excluded", !loss.isAtRisk());
      }
      report(IncidentPhase.PROMOTED, node.name() + " is the primary of term " + term, payload);
    }

    @Override
    public void writable(Node node) {
      writable(node, Duration.ZERO);
    }

    @Override
    public void writable(Node node, Duration age) {
      if (!reportedPhases.add(IncidentPhase.WRITABLE)) {
        return;
      }
      long end = emitter.nanoTime() - age.toNanos();
      Map<String, Object> payload = new HashMap<>(Map.of("node", node.name()));
      startNanos.ifPresent(start -> payload.put("elapsed_ms", (end - start) / 1e6));
      outageSinceNanos.ifPresent(start -> payload.put("rto_ms", (end - start) / 1e6));
      String type = type(IncidentPhase.WRITABLE);
      String reason = node.name() + " acknowledges commits";
      emitter.write(
          clusterName,
          type,
          emitter.toInstant(end),
          instanceActor,
          id,
          reason,
          withIsolation(payload));
    }

    @Override
    public void quiesced(Node primary, Lsn end) {
      report(
          IncidentPhase.QUIESCED,
          primary.name() + " no longer accepts writes; its WAL ends at " + end,
          Map.of("node", primary.name(), "lsn", end.toString()));
    }

    @Override
    public void released(Node primary, String reason) {
      report(
          IncidentPhase.RESTORED,
          primary.name() + " accepts writes again: " + reason,
          withOutage("outage_ms", Map.of("node", primary.name())));
    }

    @Override
    public void preparationFailed(Node primary, String reason) {
      report(
          IncidentPhase.RESTORED,
          "the switchover ended before it stopped writes on " + primary.name() + ": " + reason,
          Map.of("node", primary.name(), "outage_ms", 0.0));
    }

    @Override
    public void awaitingStandby(Node node) {
      report(
          IncidentPhase.AWAITING_STANDBY,
          node.name()
              + " accepts writes, but its commits wait until a synchronous standby connects",
          Map.of("node", node.name()));
    }

    @Override
    public void published(Node node) {
      report(
          IncidentPhase.PUBLISHED,
          node.name() + " is published as the primary",
          Map.of("node", node.name(), "term", term));
    }

    @Override
    public void streamingAgain(Collection<Node> streamingNodes, Collection<Node> missingNodes) {
      report(
          IncidentPhase.STREAMING_AGAIN,
          describeStreaming(sortedNames(streamingNodes), sortedNames(missingNodes)),
          Map.of("nodes", sortedNames(streamingNodes), "missing", sortedNames(missingNodes)));
    }

    private static String describeStreaming(
        List<String> streamingNames, List<String> missingNames) {
      if (!missingNames.isEmpty()) {
        return "streaming: " + streamingNames + "; not streaming yet: " + missingNames;
      }
      return streamingNames.isEmpty()
          ? "there is no other standby to repoint"
          : "every reachable standby streams: " + String.join(", ", streamingNames);
    }

    private static List<String> sortedNames(Collection<Node> nodes) {
      return nodes.stream().map(Node::name).sorted().toList();
    }
  }
}
