package org.failoverdashboard.web.live.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as REST and the WebSocket tell it.
 *
 * @param primary the name of the published primary of this term; null when none is known
 * @param tags short words to filter by, sorted
 * @param since when the diagnosis became what it is
 * @param readiness whether the program could act now; null until that was tried, and of the past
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
    @Nullable Ready readiness) {

  /**
   * What the observations mean.
   *
   * @param evidence a sentence that says what was seen
   */
  public record Meaning(Diagnosis.Kind kind, String evidence) {}

  /**
   * Whether the program could act now; GET /clusters/{name}/readiness says what stands in the way.
   *
   * @param now a lost primary would be replaced by itself
   * @param needsSomebody somebody has to see to something first
   * @param watchedOnly nothing may be changed on its servers
   * @param findings how many there are
   */
  public record Ready(boolean now, boolean needsSomebody, boolean watchedOnly, int findings) {
    public static Ready of(Readiness found) {
      return new Ready(
          found.ready(), found.needsSomebody(), found.watchedOnly(), found.findings().size());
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
        primary(view),
        new Meaning(view.diagnosis().kind(), view.diagnosis().evidence()),
        view.paused(),
        view.tags(),
        view.since(),
        view.nodes().stream().map(NodeStatus::of).toList(),
        readiness);
  }

  private static @Nullable String primary(ClusterView view) {
    return view.nodes().stream()
        .filter(node -> node.id().equals(view.primary()))
        .map(NodeView::name)
        .findFirst()
        .orElse(null);
  }

  /**
   * A node as REST and the WebSocket tell it; what each value means is told at {@link NodeView}.
   *
   * @param position as PostgreSQL writes it: {@code 16/B374D848}
   * @param sent how far its primary has sent WAL to it; null on a primary or when nothing streams
   * @param written how far it says it has written it to its disk's cache; likewise
   * @param simulated what is simulated at this node: {@code lag}; null when nothing is
   * @param flushed how far it says it has flushed it to its disk; likewise
   */
  public record NodeStatus(
      String id,
      String name,
      String region,
      String role,
      NodeState state,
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
      @Nullable String simulated) {

    static NodeStatus of(NodeView node) {
      ServerState.Sender sender = node.sender();
      return new NodeStatus(
          node.id().toString(),
          node.name(),
          node.region(),
          node.role(),
          node.state(),
          node.detail(),
          node.timeline(),
          text(node.position()),
          text(node.replayed()),
          text(sender == null ? null : sender.sent()),
          text(sender == null ? null : sender.written()),
          text(sender == null ? null : sender.flushed()),
          node.syncState(),
          node.lagBytes(),
          millis(node.lagTime()),
          millis(node.roundTrip()),
          node.lastAnswerAt(),
          node.since(),
          node.simulated() == null ? null : node.simulated().word());
    }

    private static @Nullable String text(@Nullable Lsn lsn) {
      return lsn == null ? null : lsn.toString();
    }

    /** Milliseconds to three places: a microsecond is as fine as anybody looks. */
    private static @Nullable Double millis(@Nullable Duration duration) {
      return duration == null ? null : duration.toNanos() / 1_000 / 1_000.0;
    }
  }
}
