package org.failoverdashboard.core.readiness;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;
import org.failoverdashboard.core.dependents.ClientAccess.ClientSessions;
import org.failoverdashboard.core.dependents.DependentRules;
import org.failoverdashboard.core.dependents.Survey;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;

/**
 * The applications on a cluster's primary, and the replication consumers on any of its nodes.
 *
 * @param servers the inspection of every node, including failed ones
 */
public record SessionSurvey(
    Instant at, long term, ServerInspection primary, List<ServerInspection> servers)
    implements Survey {

  /** Spans three readiness checks, which can miss short sessions. */
  private static final Duration APPLICATION_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration CONSUMER_TIMEOUT = Duration.ofSeconds(40);

  /** Outlasts the WAL sender of a node that was lost and then deleted. */
  private static final Duration STANDBY_PROBATION = Duration.ofMinutes(2);

  /** A logical consumer that disconnects sooner is taken for a batch job. */
  private static final Duration MAX_BATCH_DURATION = Duration.ofMinutes(15);

  /** Returns empty unless the published primary was inspected in that role. */
  public static Optional<SessionSurvey> of(
      Cluster cluster, List<ServerInspection> servers, Instant at) {
    return servers.stream()
        .filter(
            it -> it.node().id().equals(cluster.primary()) && it.hasResponded() && !it.inRecovery())
        .findFirst()
        .map(primary -> new SessionSurvey(at, cluster.term(), primary, servers));
  }

  @Override
  public boolean covers(DependentKind kind) {
    return kind != DependentKind.LOAD_BALANCER;
  }

  @Override
  public List<Sighting> sightings() {
    return servers.stream()
        .filter(server -> server.node().equals(primary.node()) || server.inRecovery())
        .flatMap(server ->
            server.access().sessions().stream()
                .filter(it -> isDependent(it, server))
                .map(it -> sighting(it, server)))
        .toList();
  }

  private boolean isDependent(ClientSessions sessions, ServerInspection server) {
    return sessions.client().kind() == DependentKind.APPLICATION
        ? !server.inRecovery()
        : !isNode(sessions.client());
  }

  private Sighting sighting(ClientSessions sessions, ServerInspection server) {
    return new Sighting(
        sessions.client(),
        server.node().name(),
        term,
        at,
        at.minus(sessions.age()),
        probation(sessions),
        sessions.client().kind() == DependentKind.APPLICATION
            ? APPLICATION_TIMEOUT
            : CONSUMER_TIMEOUT);
  }

  /** A standby may be the node that could not be inspected. */
  private Duration probation(ClientSessions sessions) {
    if (!sessions.standby()) {
      return Duration.ZERO;
    }
    return servers.stream().allMatch(ServerInspection::hasResponded)
        ? STANDBY_PROBATION
        : DependentRules.RETENTION;
  }

  private boolean isNode(Dependent client) {
    return client.kind() == DependentKind.WAL_CONSUMER
        && servers.stream()
            .anyMatch(server ->
                server.node().name().equals(client.applicationName())
                    || (client.slot().isEmpty()
                        ? server
                            .all(Kind.RECEIVER)
                            .anyMatch(it -> it.name().equals(client.applicationName()))
                        : client.slot().equals(server.setting("primary_slot_name"))));
  }

  @Override
  public Optional<DependentStatus> statusIfAbsent(TrackedDependent entry) {
    if (!primary.access().sessionsComplete()) {
      return Optional.of(entry.status());
    }
    return entry.dependent().kind() == DependentKind.APPLICATION
        ? applicationStatus(entry)
        : consumerStatus(entry);
  }

  private Optional<DependentStatus> applicationStatus(TrackedDependent entry) {
    boolean rejected = primary.access().rejects(entry.dependent());
    if (entry.status() == DependentStatus.IDLE) {
      boolean accessRevoked = rejected && entry.last().term() == term;
      return accessRevoked ? Optional.empty() : Optional.of(DependentStatus.IDLE);
    }
    if (rejected) {
      return Optional.of(DependentStatus.LOCKED_OUT);
    }
    if (entry.status() == DependentStatus.LOCKED_OUT) {
      return Optional.of(
          primary.access().entries() == null ? entry.status() : DependentStatus.AWAITED);
    }
    return Optional.of(isOverdue(entry) ? DependentStatus.IDLE : entry.status());
  }

  private Optional<DependentStatus> consumerStatus(TrackedDependent entry) {
    if (isNode(entry.dependent())) {
      return Optional.empty();
    }
    if (entry.status() == DependentStatus.ACTIVE) {
      return Optional.of(isFinishedBatch(entry) ? DependentStatus.IDLE : DependentStatus.AWAITED);
    }
    // A switchover drops slots before its term begins, so a missing slot must not be judged at
    // once.
    if (entry.status() != DependentStatus.LOST && !isOverdue(entry)) {
      return Optional.of(entry.status());
    }
    if (wasSlotDropped(entry.last())) {
      return Optional.empty();
    }
    boolean canResume =
        entry.status() == DependentStatus.IDLE
            && (entry.last().term() == term || hasSlot(primary, entry.dependent()));
    return Optional.of(canResume ? DependentStatus.IDLE : DependentStatus.LOST);
  }

  private static boolean isFinishedBatch(TrackedDependent entry) {
    return entry.dependent().kind() == DependentKind.LOGICAL_CONSUMER
        && entry
            .last()
            .at()
            .isBefore(
                Collections.min(List.of(entry.since(), entry.last().connectedAt()))
                    .plus(MAX_BATCH_DURATION));
  }

  /** Whether its owner has dropped the slot. In a later term, the promotion may have lost it. */
  private boolean wasSlotDropped(Sighting last) {
    return last.term() == term
        && !last.dependent().slot().isEmpty()
        && servers.stream()
            .anyMatch(it ->
                it.node().name().equals(last.node())
                    && it.hasResponded()
                    && !hasSlot(it, last.dependent()));
  }

  static boolean hasSlot(ServerInspection server, Dependent consumer) {
    return Stream.of(Kind.SLOT, Kind.LOGICAL_SLOT)
        .flatMap(server::all)
        .anyMatch(it -> it.name().equals(consumer.slot()));
  }

  private boolean isOverdue(TrackedDependent entry) {
    return !at.isBefore(
        Collections.max(List.of(entry.since(), entry.last().at())).plus(entry.last().timeout()));
  }
}
