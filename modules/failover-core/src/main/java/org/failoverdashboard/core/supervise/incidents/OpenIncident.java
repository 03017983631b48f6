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
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Emits the events of one open incident. The first event is emitted only once the suspicion has
 * lasted or is confirmed, and is backdated to the start of the failure.
 */
public final class OpenIncident {
  /** The incident kind for a primary that responds but does not complete writes. */
  private static final String STALL = "STALL";

  private final UUID id;
  private final String cluster;
  private final String primary;
  private final String region;
  private final OptionalLong sinceNanos;
  private OptionalLong outageSinceNanos;
  private final Actor observer;
  private final EventEmitter emitter;
  private final Set<IncidentPhase> told = EnumSet.noneOf(IncidentPhase.class);
  private String blockedBy = "";
  private boolean kept;
  private boolean endsHere;

  /**
   * @param primary the suspected node's name; empty if there is no primary
   * @param region its region; empty if already recorded
   * @param sinceNanos when it became unusable; empty if this instance did not observe that
   */
  public OpenIncident(
      UUID id,
      String cluster,
      String primary,
      String region,
      OptionalLong sinceNanos,
      Actor observer,
      EventEmitter emitter) {
    this.id = id;
    this.cluster = cluster;
    this.primary = primary;
    this.region = region;
    this.sinceNanos = sinceNanos;
    this.outageSinceNanos = sinceNanos;
    this.observer = observer;
    this.emitter = emitter;
  }

  public UUID id() {
    return id;
  }

  /** Returns whether the incident has lasted this long. A resumed incident always has. */
  public boolean lasts(Duration atLeast) {
    return sinceNanos.isEmpty() || emitter.nanoTime() - sinceNanos.getAsLong() >= atLeast.toNanos();
  }

  /**
   * Adds the age in ms if this instance observed the start. Measuring from a takeover would
   * understate the outage, so readers then use the event times.
   */
  Map<String, Object> withElapsed(Map<String, Object> payload) {
    return with("elapsed_ms", sinceNanos, payload);
  }

  /**
   * Marks the start of the write outage, which in a switchover follows the start of the incident.
   */
  void outageBegins() {
    outageSinceNanos = OptionalLong.of(emitter.nanoTime());
  }

  /** Sets the observed start of the outage. Ignored once it is recorded, and after a takeover. */
  public void outageBegan(OptionalLong nanos) {
    if (sinceNanos.isPresent() && !told.contains(IncidentPhase.QUIESCED)) {
      outageSinceNanos = OptionalLong.of(nanos.orElseGet(emitter::nanoTime));
    }
  }

  /** Adds the duration of the write outage in ms, if this instance observed its start. */
  public Map<String, Object> withOutage(String name, Map<String, Object> payload) {
    return with(name, outageSinceNanos, payload);
  }

  private Map<String, Object> with(String name, OptionalLong since, Map<String, Object> payload) {
    Map<String, Object> all = new HashMap<>(payload);
    since.ifPresent(nanos -> all.put(name, (emitter.nanoTime() - nanos) / 1e6));
    return all;
  }

  public boolean recorded() {
    return !told.isEmpty();
  }

  /** Name of the node that is suspected; empty when the cluster has none. */
  public String primary() {
    return primary;
  }

  /** Returns whether the control database lists the incident as open. */
  public boolean stored() {
    return kept;
  }

  public void setStored(boolean now) {
    kept = now;
  }

  /** Returns whether this instance must close the incident, because no other may know it. */
  public boolean closesLocally() {
    return endsHere;
  }

  /** Notes that the incident was emitted but could not be stored. */
  public void markLocal() {
    endsHere = true;
  }

  /** Whether its new primary writes, and waits for a standby to confirm that. */
  public boolean awaitsStandby() {
    return told.contains(IncidentPhase.AWAITING_STANDBY) && !told.contains(IncidentPhase.WRITABLE);
  }

  /** Notes that the first event was emitted earlier. */
  public void markResumed() {
    told.add(IncidentPhase.SUSPECTED);
  }

  public void suspected(Diagnosis diagnosis) {
    suspected(
        diagnosis.evidence(),
        diagnosis.kind() == Kind.COMMITS_STALLED || diagnosis.kind() == Kind.WRITES_STALLED
            ? Map.of("kind", STALL)
            : Map.of());
  }

  private void suspected(String evidence, Map<String, Object> more) {
    if (told.add(IncidentPhase.SUSPECTED)) {
      Map<String, Object> payload = new HashMap<>(more);
      payload.putAll(
          Map.of("elapsed_ms", 0.0, "primary", primary, "region", region, "evidence", evidence));
      emitter.write(
          id,
          cluster,
          type(IncidentPhase.SUSPECTED),
          emitter.at(sinceNanos.orElseGet(emitter::nanoTime)),
          observer,
          id,
          evidence,
          payload);
    }
  }

  public void confirmed(Decision decision, String evidence) {
    Map<String, Object> payload = DecisionPayload.of(decision);
    payload.put("evidence", evidence);
    phase(IncidentPhase.CONFIRMED, Actor.rule(decision.rule()), decision.reason(), payload);
  }

  public void phase(IncidentPhase phase, Actor actor, String reason, Map<String, Object> payload) {
    if (!told.add(phase)) {
      return;
    }
    write(phase, actor, reason, withElapsed(payload));
  }

  /**
   * Emits a blocked event, unless its rule and guards are unchanged.
   *
   * @param actsIn the time until the automatic failover; empty if none will start
   */
  public void blocked(Decision decision, Optional<Duration> actsIn) {
    List<String> guards = decision.vetoes().stream().map(GuardVeto::guard).toList();
    Map<String, Object> payload = DecisionPayload.of(decision);
    actsIn.ifPresent(time -> payload.put("acts_in_ms", time.toMillis()));
    String by = decision.rule() + guards + actsIn.isPresent();
    blocked(by, decision.rule(), decision.reason(), payload);
  }

  public void blocked(String rule, String reason, Map<String, Object> payload) {
    blocked(rule, rule, reason, payload);
  }

  public boolean isBlocked() {
    return !blockedBy.isEmpty();
  }

  private void blocked(String by, String rule, String reason, Map<String, Object> payload) {
    suspected(reason, Map.of());
    if (by.equals(blockedBy)) {
      return;
    }
    blockedBy = by;
    Map<String, Object> all = withElapsed(payload);
    all.put("rule", rule);
    all.put("reason", reason);
    write(IncidentPhase.BLOCKED, Actor.rule(rule), reason, all);
  }

  private void write(IncidentPhase phase, Actor actor, String reason, Map<String, Object> payload) {
    if (phase == IncidentPhase.ORDERED) {
      emitter.begin(id, cluster, type(phase), actor, reason, payload);
    } else {
      emitter.write(cluster, type(phase), actor, id, reason, payload);
    }
  }

  /** Returns the event type of a phase. */
  public static String type(IncidentPhase phase) {
    return "incident." + phase.name().toLowerCase(Locale.ROOT);
  }

  /** Returns a listener that records a failover's progress in this incident. */
  public SwitchoverListener report(String of, long term) {
    return new PhaseReport(this, of, term);
  }

  /** Records a failover's progress as incident events. */
  private static final class PhaseReport implements SwitchoverListener {
    private final OpenIncident incident;
    private final EventEmitter emitter;
    private final String cluster;
    private final long term;
    private final Actor observer;

    PhaseReport(OpenIncident incident, String cluster, long term) {
      this.incident = incident;
      this.emitter = incident.emitter;
      this.cluster = cluster;
      this.term = term;
      this.observer = incident.observer;
    }

    @Override
    public void intended(FailoverStep step, Collection<Node> nodes) {
      if (step == FailoverStep.QUIESCE) {
        incident.outageBegins();
      }
      step("failover.step_intended", step, names(nodes), step.description());
    }

    @Override
    public void failed(FailoverStep step, Node node, String reason) {
      step("failover.step_failed", step, List.of(node.name()), reason);
    }

    private void step(String type, FailoverStep step, List<String> nodes, String reason) {
      Map<String, Object> payload =
          incident.withElapsed(Map.of("step", step.name(), "nodes", nodes, "term", term));
      emitter.write(cluster, type, observer, incident.id(), reason, payload);
    }

    @Override
    public void fenced(String how) {
      incident.phase(IncidentPhase.FENCED, observer, how, Map.of("how", how));
    }

    @Override
    public void notFenced(String why) {
      incident.phase(
          IncidentPhase.NOT_FENCED,
          observer,
          "the former primary may still acknowledge writes: " + why,
          Map.of());
    }

    @Override
    public void promoted(Node node, NodeOperations.Promoted promoted, @Nullable DataLoss loss) {
      Map<String, Object> payload = new HashMap<>();
      payload.put("node", node.name());
      payload.put("timeline", promoted.timeline());
      payload.put("lsn", promoted.position().toString());
      payload.put("awaits_protection", true);
      if (loss != null) {
        // Do not report zero bytes if a loss cannot be ruled out.
        if (loss.bytes() > 0 || (!loss.isAtRisk() && loss.exempt().isEmpty())) {
          payload.put("loss_bytes", loss.bytes());
        }
        payload.put("loss", loss.describe());
        payload.put("loss_excluded", !loss.isAtRisk());
      }
      incident.phase(
          IncidentPhase.PROMOTED,
          observer,
          node.name() + " is the primary of term " + term,
          payload);
    }

    @Override
    public void writable(Node node) {
      writable(node, Duration.ZERO);
    }

    @Override
    public void writable(Node node, Duration ago) {
      if (!incident.told.add(IncidentPhase.WRITABLE)) {
        return;
      }
      long end = emitter.nanoTime() - ago.toNanos();
      Map<String, Object> payload = new HashMap<>(Map.of("node", node.name()));
      incident.sinceNanos.ifPresent(start -> payload.put("elapsed_ms", (end - start) / 1e6));
      incident.outageSinceNanos.ifPresent(start -> payload.put("rto_ms", (end - start) / 1e6));
      String type = type(IncidentPhase.WRITABLE);
      String reason = node.name() + " acknowledges commits";
      emitter.write(cluster, type, emitter.at(end), observer, incident.id(), reason, payload);
    }

    @Override
    public void quiesced(Node primary, Lsn end) {
      incident.phase(
          IncidentPhase.QUIESCED,
          observer,
          primary.name() + " no longer accepts writes; its WAL ends at " + end,
          Map.of("node", primary.name(), "lsn", end.toString()));
    }

    @Override
    public void released(Node primary, String reason) {
      incident.phase(
          IncidentPhase.RESTORED,
          observer,
          primary.name() + " accepts writes again: " + reason,
          incident.withOutage("outage_ms", Map.of("node", primary.name())));
    }

    @Override
    public void awaitingStandby(Node node) {
      incident.phase(
          IncidentPhase.AWAITING_STANDBY,
          observer,
          node.name()
              + " accepts writes, but its commits wait until a synchronous standby connects",
          Map.of("node", node.name()));
    }

    @Override
    public void published(Node node) {
      incident.phase(
          IncidentPhase.PUBLISHED,
          observer,
          node.name() + " is published as the primary",
          Map.of("node", node.name(), "term", term));
    }

    @Override
    public void streamingAgain(Collection<Node> streaming, Collection<Node> missing) {
      incident.phase(
          IncidentPhase.STREAMING_AGAIN,
          observer,
          streams(names(streaming), names(missing)),
          Map.of("nodes", names(streaming), "missing", names(missing)));
    }

    private static String streams(List<String> streaming, List<String> missing) {
      if (!missing.isEmpty()) {
        return "streaming: " + streaming + "; not streaming yet: " + missing;
      }
      return streaming.isEmpty()
          ? "there is no other standby to repoint"
          : "every reachable standby streams: " + String.join(", ", streaming);
    }

    private static List<String> names(Collection<Node> nodes) {
      return nodes.stream().map(Node::name).sorted().toList();
    }
  }
}
