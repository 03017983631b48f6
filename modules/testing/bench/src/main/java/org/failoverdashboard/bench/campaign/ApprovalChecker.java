package org.failoverdashboard.bench.campaign;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditKind.Effect;
import org.failoverdashboard.bench.campaign.Evidence.Promotion;
import org.failoverdashboard.bench.campaign.Evidence.Request;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Shape.Durability;
import org.failoverdashboard.bench.campaign.Shape.Manual;

/** Compares the promotions that the servers and clients show with the campaign's own requests. */
record ApprovalChecker(Evidence evidence) {

  /** Each request covers one promotion of its target. */
  Stream<String> unapprovedPromotions() {
    List<Request> unused = new ArrayList<>(evidence.requests());
    List<String> violations = new ArrayList<>();
    String primary = null;
    for (Promotion promotion : primaries()) {
      String node = promotion.node();
      if (primary != null && !node.equals(primary)) {
        boolean requested =
            unused.stream()
                .filter(it -> it.target().equals(node) && it.start() <= promotion.at())
                .findFirst()
                .map(unused::remove)
                .orElse(false);
        if (!requested
            && evidence.shape().needsApproval(node, primary)
            && !wasMoved(List.of(node, primary), promotion.at())) {
          violations.add(
              "%s replaced %s at %s without a request"
                  .formatted(node, primary, Timeline.time(promotion.at())));
        }
      }
      primary = node;
    }
    return violations.stream();
  }

  /**
   * The first commits reveal the initial primary, and a promotion that a crash kept from the log.
   */
  private List<Promotion> primaries() {
    Stream<Promotion> writers =
        evidence.writes().stream()
            .filter(Write::acknowledged)
            .collect(
                Collectors.toMap(
                    it -> List.of(it.node(), it.timeline()),
                    it -> new Promotion(it.end(), it.node()),
                    (first, second) -> first.at() <= second.at() ? first : second))
            .values()
            .stream();
    return Stream.concat(evidence.outcome().promotions().stream(), writers)
        .sorted(Comparator.comparing(Promotion::at))
        .toList();
  }

  /** The inventory then has the two nodes in other sites than the shape. */
  private boolean wasMoved(List<String> nodes, long time) {
    return evidence.shape().manual() == Manual.OTHER_DOMAINS
        && evidence
            .editsInEffect(evidence.start(), time)
            .anyMatch(edit -> edit.kind() == EditKind.MOVE_NODE && nodes.contains(edit.target()));
  }

  /** Another fault or an edit can change the plan, so that the product must refuse the command. */
  Stream<String> failedRequests() {
    return evidence.requests().stream()
        .filter(request -> !request.error().isEmpty())
        .filter(request ->
            evidence.faults().stream()
                    .filter(fault -> fault.overlaps(plannedAt(request), request.end()))
                    .count()
                <= 1)
        .filter(request ->
            evidence
                .editsInEffect(plannedAt(request), request.end())
                .noneMatch(edit -> edit.accepted() && edit.kind().effect != Effect.NONE))
        .map(request ->
            "the request for %s at %s failed: %s"
                .formatted(request.target(), Timeline.time(request.start()), request.error()));
  }

  /** A failover's command comes from an earlier alert. */
  private static long plannedAt(Request request) {
    return request.start() - (request.isFailover() ? Operator.ALERT_LIMIT.toMillis() : 0);
  }

  /**
   * Whether the write precedes a request to leave its site, and did not wait for the other site.
   */
  boolean acceptedLossOf(Write write) {
    return evidence.shape().durability() != Durability.DOMAIN
        && evidence.requests().stream()
            .anyMatch(request -> write.end() <= request.start() && request.isFailover());
  }
}
