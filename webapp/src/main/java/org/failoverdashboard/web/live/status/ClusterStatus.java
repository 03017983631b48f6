package org.failoverdashboard.web.live.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * The REST and WebSocket representation of a cluster's state.
 *
 * @param primary the published primary's name; null if unknown
 * @param tags sorted
 * @param since when the diagnosis last changed
 * @param readiness null before the first check and for past states
 * @param degradation null unless a network fault affects the cluster, and for past states
 * @param gate null unless commits use the lease gate, and for past states
 */
public record ClusterStatus(
    String id,
    String name,
    long term,
    @Nullable String primary,
    Meaning diagnosis,
    boolean paused,
    List<String> tags,
    Instant since,
    List<NodeStatus> nodes,
    @Nullable Ready readiness,
    @Nullable Degradation degradation,
    @Nullable LeaseGateStatus gate) {

  /**
   * What the observations mean.
   *
   * @param evidence a sentence that says what was seen
   */
  public record Meaning(Diagnosis.Kind kind, String evidence) {}

  /**
   * A summary of the latest readiness checks; GET /clusters/{name}/readiness has the details.
   *
   * @param now whether a primary failure would be handled automatically
   * @param needsAction whether a finding needs an operator
   * @param monitorOnly whether the cluster is only monitored
   * @param findings the number of findings
   * @param unverified the number of checks that could not run
   * @param clientsMisrouted whether a route of the applications misses the primary
   * @param clientsLockedOut whether the primary's pg_hba.conf rejects an application
   */
  public record Ready(
      boolean now,
      @JsonProperty("needs_somebody") boolean needsAction,
      @JsonProperty("watched_only") boolean monitorOnly,
      int findings,
      int unverified,
      boolean clientsMisrouted,
      boolean clientsLockedOut) {
    public static Ready of(Readiness readiness, boolean verdictIsReady) {
      return new Ready(
          verdictIsReady,
          readiness.needsOperator(),
          readiness.monitorOnly(),
          readiness.findings().size(),
          readiness.unverified().size(),
          readiness.has(Trait.MISROUTES_CLIENTS),
          readiness.has(Trait.LOCKS_OUT_CLIENTS));
    }

    /** The verdict is never READY during an outage, which can be newer than this summary. */
    private Ready withDiagnosis(Diagnosis.Kind diagnosis) {
      return new Ready(
          now && diagnosis.acceptsWrites(),
          needsAction,
          monitorOnly,
          findings,
          unverified,
          clientsMisrouted,
          clientsLockedOut);
    }
  }

  public ClusterStatus {
    tags = List.copyOf(tags);
    nodes = List.copyOf(nodes);
  }

  public static ClusterStatus of(ClusterView view, @Nullable Ready readiness) {
    return new ClusterStatus(
        view.id().toString(),
        view.name(),
        view.term(),
        primaryName(view),
        new Meaning(view.diagnosis().kind(), view.diagnosis().evidence()),
        view.paused(),
        view.tags(),
        view.since(),
        view.nodes().stream().map(NodeStatus::from).toList(),
        readiness == null ? null : readiness.withDiagnosis(view.diagnosis().kind()),
        view.degradation(),
        view.gate() == null ? null : LeaseGateStatus.from(view.gate()));
  }

  private static @Nullable String primaryName(ClusterView view) {
    return view.nodes().stream()
        .filter(node -> node.id().equals(view.primary()))
        .map(NodeView::name)
        .findFirst()
        .orElse(null);
  }

  /**
   * The REST and WebSocket representation of a {@link NodeView}.
   *
   * @param streaming whether it is a standby that streams, however far behind
   * @param position an LSN such as {@code 16/B374D848}
   * @param sent the LSN sent to it; null unless it streams
   * @param written the LSN it has written; null unless it streams
   * @param simulated the simulated fault, such as {@code lag}; null if none
   * @param flushed the LSN it has flushed; null unless it streams
   * @param lagStages null if the lag is zero or unknown
   * @param lagAnalysis null unless it is a standby with sustained lag
   * @param walBytesPerSecond the primary's recent WAL rate; null for other nodes
   */
  public record NodeStatus(
      String id,
      String name,
      String region,
      String role,
      NodeState state,
      boolean streaming,
      String detail,
      @Nullable Integer timeline,
      @Nullable String position,
      @Nullable String replayed,
      @Nullable String sent,
      @Nullable String written,
      @Nullable String flushed,
      @Nullable String syncState,
      @Nullable Long lagBytes,
      @Nullable Double lagMs,
      @Nullable Double roundTripMs,
      @Nullable Instant lastAnswerAt,
      Instant since,
      @Nullable String simulated,
      @Nullable LagStages lagStages,
      @Nullable LagStatus lagAnalysis,
      @Nullable Long walBytesPerSecond) {

    static NodeStatus from(NodeView node) {
      ServerState.Sender sender = node.sender();
      LagStages stages = node.lagStages();
      return new NodeStatus(
          node.id().toString(),
          node.name(),
          node.region(),
          node.role(),
          node.state(),
          node.state().isStreaming(sender != null),
          node.detail(),
          node.timeline(),
          formatLsn(node.position()),
          formatLsn(node.replayed()),
          formatLsn(sender == null ? null : sender.sent()),
          formatLsn(sender == null ? null : sender.written()),
          formatLsn(sender == null ? null : sender.flushed()),
          node.syncState(),
          node.lagBytes(),
          toMillis(node.lagTime()),
          toMillis(node.roundTrip()),
          node.lastAnswerAt(),
          node.since(),
          node.simulated() == null ? null : node.simulated().word(),
          stages == null || stages.total() == 0 ? null : stages,
          node.lagAnalysis() == null ? null : LagStatus.from(node.lagAnalysis()),
          node.walBytesPerSecond());
    }

    private static @Nullable String formatLsn(@Nullable Lsn lsn) {
      return lsn == null ? null : lsn.toString();
    }

    /** Converts to milliseconds with microsecond precision. */
    static @Nullable Double toMillis(@Nullable Duration duration) {
      return duration == null ? null : duration.toNanos() / 1_000 / 1_000.0;
    }
  }
}
