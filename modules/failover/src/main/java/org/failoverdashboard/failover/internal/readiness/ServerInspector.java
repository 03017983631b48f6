package org.failoverdashboard.failover.internal.readiness;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.MutedReload;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.failover.internal.servers.DataSize;
import org.failoverdashboard.failover.internal.servers.ManagerDetectionSql;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Collects the facts for the readiness checks from one server, with timeouts. */
final class ServerInspector {
  private static final Duration CERTIFICATE_MAX_AGE = Duration.ofHours(1);
  private static final Duration CERTIFICATE_RETRY_INTERVAL = Duration.ofSeconds(20);
  private static final Duration SIZE_MAX_AGE = Duration.ofMinutes(10);
  private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(30);
  private static final String NOT_ADMITTED_SQLSTATE = "28000";
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  /** The timeout while a failover or switchover may be waiting. */
  private static final Duration SHORT_QUERY_TIMEOUT = Duration.ofMillis(500);

  /** What certificate a server showed, and when it was asked. */
  private record Certificate(
      Optional<ServerCertificate> shown, List<Fact> unverified, long askedNanos) {
    Duration maxAge() {
      return unverified.isEmpty() ? CERTIFICATE_MAX_AGE : CERTIFICATE_RETRY_INTERVAL;
    }
  }

  private record Size(Optional<Long> bytes, long readNanos) {}

  private final Map<NodeId, Size> dataSizes = new ConcurrentHashMap<>();
  private final NodeConnections connections;
  private final MonitoringService monitoring;
  private final UnloggedTableFinder unlogged;
  private final AlterSystemCheck alterSystemCheck;
  private final Time time;

  /** What a failover must still know once a server no longer responds. */
  private final Map<NodeId, List<Fact>> lastDataFacts = new ConcurrentHashMap<>();

  private final Map<NodeId, Certificate> certificates = new ConcurrentHashMap<>();

  ServerInspector(
      NodeConnections connections, MonitoringService monitoring, ThreadFactory threads, Time time) {
    this.connections = connections;
    this.monitoring = monitoring;
    this.unlogged = new UnloggedTableFinder(connections, threads, time);
    this.alterSystemCheck = new AlterSystemCheck(connections, time);
    this.time = time;
  }

  /**
   * Inspects a node. Retries once if it responds to monitoring; otherwise uses the short timeout.
   */
  ServerInspection inspect(Node node, ClusterObserved observed) {
    if (isUnavailable(node, observed)) {
      return inspect(node, SHORT_QUERY_TIMEOUT);
    }
    ServerInspection inspection = inspect(node, QUERY_TIMEOUT);
    if (inspection.unanswered() && !isUnavailable(node, observed)) {
      inspection = inspect(node, QUERY_TIMEOUT);
    }
    boolean mayBeCopied =
        node.id().equals(observed.observations().cluster().primary())
            && !observed.observations().others().isEmpty();
    return mayBeCopied && inspection.refusal() == null
        ? inspection.and(dataSizeFacts(node))
        : inspection;
  }

  /** Cached, because the server reads the size of every file. */
  private List<Fact> dataSizeFacts(Node primary) {
    long now = time.nanoTime();
    dataSizes.values().removeIf(size -> now - size.readNanos() > SIZE_MAX_AGE.toNanos());
    Size size = dataSizes.get(primary.id());
    if (size == null) {
      size = new Size(DataSize.read(connections, primary), now);
      dataSizes.put(primary.id(), size);
    }
    return size.bytes().stream()
        .map(bytes -> new Fact(Kind.DATA_SIZE, bytes.toString(), "", ""))
        .toList();
  }

  /** Inspects with the short timeout, and skips a node that is known to have failed. */
  ServerInspection inspectQuickly(Node node, ClusterObserved observed) {
    return observed
        .observations()
        .node(node.id())
        .flatMap(NodeObservations::failure)
        .map(failed -> failedInspection(node, "", failed.detail()))
        .orElseGet(() -> inspect(node, SHORT_QUERY_TIMEOUT));
  }

  /** Tests ALTER SYSTEM on these servers; returns whether any result changed. */
  boolean testAlterSystem(List<ServerInspection> servers, Duration maxAge) {
    boolean changed = false;
    for (ServerInspection server : servers) {
      changed |= alterSystemCheck.runIfDue(server, maxAge);
    }
    return changed;
  }

  /** Scans the primary for unlogged tables. Later inspections include the result. */
  List<Fact> scanUnloggedTables(Node primary, ClusterObserved observed) {
    return unlogged.currentFacts(primary, () -> isUnavailable(primary, observed));
  }

  /** Uses the control connection, so that it cannot overtake a repoint that is still running. */
  void unmuteLogs(List<ServerInspection> servers) {
    for (ServerInspection server : servers) {
      try {
        if (server.all(Kind.MUTED_LOG).findAny().isPresent()) {
          connections.with(server.node(), QUERY_TIMEOUT, MutedReload::unmute);
        }
      } catch (SQLException _) {
        // The next check retries, and reports a server on which ALTER SYSTEM fails.
      }
    }
  }

  /** Returns the nodes that do not respond to monitoring. */
  static Set<NodeId> unavailableNodes(ClusterObserved observed) {
    return observed.observations().nodes().stream()
        .filter(node -> node.current().isEmpty())
        .map(node -> node.node().id())
        .collect(Collectors.toSet());
  }

  /** Uses the latest state, because the node may have failed during the inspection. */
  private boolean isUnavailable(Node node, ClusterObserved observed) {
    return unavailableNodes(
            monitoring.cluster(observed.observations().cluster().id()).orElse(observed))
        .contains(node.id());
  }

  private ServerInspection inspect(Node node, Duration timeout) {
    try {
      ServerInspection inspection =
          connections.withNewConnection(
              node, timeout, session -> ReadinessQueries.collectFacts(session, node));
      if (inspection.refusal() != null) {
        return inspection;
      }
      String access = inspection.all(Kind.DATABASE).map(Fact::more).findFirst().orElse("");
      List<Fact> unloggedTables =
          inspection.inRecovery() ? List.of() : unlogged.cachedFacts(node, access);
      lastDataFacts.put(
          node.id(),
          Stream.concat(
                  inspection.all(Kind.LOCALES),
                  unloggedTables.stream().filter(it -> it.kind() == Kind.UNLOGGED))
              .toList());
      return inspection
          .and(certificateFacts(node))
          .and(unloggedTables)
          .and(alterSystemCheck.lastResult(node));
    } catch (SQLException failure) {
      String sqlState = String.valueOf(failure.getSQLState());
      String message = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
      return failedInspection(node, sqlState, message)
          .and(sqlState.equals(NOT_ADMITTED_SQLSTATE) ? managerFacts(node) : List.of());
    }
  }

  /** A manager that starts may replace pg_hba.conf. Only an open connection can then see it. */
  private List<Fact> managerFacts(Node node) {
    try {
      return connections.with(
          node,
          SHORT_QUERY_TIMEOUT,
          session ->
              Sql.list(
                  session,
                  ManagerDetectionSql.MANAGERS_SQL,
                  row ->
                      new Fact(
                          Kind.MANAGER, row.getString(1), row.getString(2), row.getString(3))));
    } catch (SQLException _) {
      // The refused login is reported anyway.
      return List.of();
    }
  }

  private ServerInspection failedInspection(Node node, String sqlState, String message) {
    return new ServerInspection(
        node,
        new ServerInspection.Refusal(sqlState, message),
        List.of(),
        lastDataFacts.getOrDefault(node.id(), List.of()));
  }

  /** Asked now and then: certificates last for months. */
  private List<Fact> certificateFacts(Node node) {
    long now = time.nanoTime();
    certificates
        .values()
        .removeIf(cachedEntry -> now - cachedEntry.askedNanos() > cachedEntry.maxAge().toNanos());
    Certificate cachedEntry = certificates.get(node.id());
    // An expired certificate blocks operations, so its renewal must show at once.
    if (cachedEntry == null || cachedEntry.shown().filter(this::hasExpired).isPresent()) {
      cachedEntry = fetchCertificate(node, now);
      certificates.put(node.id(), cachedEntry);
    }
    return cachedEntry
        .shown()
        .map(certificate -> toFacts(node, certificate).toList())
        .orElse(cachedEntry.unverified());
  }

  private static Certificate fetchCertificate(Node node, long now) {
    try {
      return new Certificate(ServerCertificate.fetch(node, QUERY_TIMEOUT), List.of(), now);
    } catch (IOException | GeneralSecurityException failure) {
      return new Certificate(
          Optional.empty(),
          List.of(
              Fact.unverified(
                  Input.CERTIFICATE, "the TLS handshake failed: " + failure.getMessage(), "")),
          now);
    }
  }

  private Stream<Fact> toFacts(Node node, ServerCertificate certificate) {
    String expiryDay = certificate.end().truncatedTo(ChronoUnit.DAYS).toString();
    return Stream.concat(
        certificate.end().isBefore(time.now().plus(EXPIRY_WARNING_PERIOD))
            ? Stream.of(
                new Fact(Kind.CERTIFICATE, expiryDay, "", hasExpired(certificate) ? "expired" : ""))
            : Stream.empty(),
        certificate.named()
            ? Stream.empty()
            : Stream.of(new Fact(Kind.OTHER_HOST, node.replicationAddress().host(), "", "")));
  }

  private boolean hasExpired(ServerCertificate certificate) {
    return certificate.end().isBefore(time.now());
  }
}
