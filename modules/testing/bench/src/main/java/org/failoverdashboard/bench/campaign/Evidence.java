package org.failoverdashboard.bench.campaign;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;

/**
 * What happened in one round, and what the product said about it. Times are milliseconds since the
 * epoch.
 *
 * @param faults on this cluster and on the instances, whichever cluster's round injected them
 */
record Evidence(
    Shape shape,
    long start,
    long end,
    List<Fault> faults,
    List<Edit> edits,
    List<Write> writes,
    List<Read> reads,
    List<Status> statuses,
    List<Incident> incidents,
    List<Notification> notifications,
    List<Prediction> predictions,
    List<Request> requests,
    Outcome outcome) {
  /** The end of a fault or a write that is still going on. */
  static final long OPEN = Long.MAX_VALUE / 2;

  enum Route {
    /** Through HAProxy, with one connection for each write. */
    NEW_CONNECTION,
    /** Through HAProxy, without a timeout of the client's own. */
    OPEN_SESSION,
    /** An open session that was requested before the latest reload of HAProxy. */
    RELOADED_SESSION,
    /** To any node that accepts writes, also an isolated one. */
    DIRECT,
    /** Like {@link #OPEN_SESSION}, with a query timeout. */
    TIMEOUT_SESSION,
    /** Like {@link #DIRECT}, with a query timeout. */
    TIMEOUT_DIRECT;

    boolean hasQueryTimeout() {
      return this == TIMEOUT_SESSION || this == TIMEOUT_DIRECT;
    }
  }

  record Fault(FaultKind kind, List<String> hosts, long start, long end) {
    boolean overlaps(long from, long to) {
      return start <= to && end >= from;
    }

    boolean affectsMember() {
      return hosts.stream().anyMatch(host -> host.startsWith("member"));
    }
  }

  /**
   * A request to change the inventory, and its response.
   *
   * @param target the node or the cluster; for an undo, its method and path
   * @param explanation of a refusal
   * @param droppedSafeguards what an import changed although it must keep it
   * @param undone when the inventory was restored
   */
  record Edit(
      EditKind kind,
      Moment moment,
      String target,
      long start,
      long end,
      int status,
      String explanation,
      List<String> droppedSafeguards,
      long undone) {
    boolean accepted() {
      return status / 100 == 2;
    }

    /** Only a refusal proves that nothing was changed. */
    boolean mayHaveApplied() {
      return status / 100 != 4;
    }

    /** Where commits must continue. HAProxy routes to no node of a deleted cluster. */
    Route route() {
      return kind == EditKind.DELETE_CLUSTER ? Route.DIRECT : Route.NEW_CONNECTION;
    }

    Edit undoneAt(long time) {
      return new Edit(
          kind, moment, target, start, end, status, explanation, droppedSafeguards, time);
    }

    @Override
    public String toString() {
      String outcome =
          status == Installation.NO_RESPONSE
              ? "got no response"
              : accepted() ? "was accepted" : "got %d \"%s\"".formatted(status, explanation);
      return kind + (kind == EditKind.UNDO ? " with " : " of ") + target + " " + outcome;
    }
  }

  /**
   * @param node empty unless the commit was acknowledged
   */
  record Write(long id, Route route, long start, long end, String node, int timeline) {
    boolean acknowledged() {
      return !node.isEmpty();
    }

    /** Such a commit succeeds without a standby, because the timeout cancels its wait. */
    boolean reachedTimeout() {
      return route.hasQueryTimeout()
          && end - start >= RecordingClients.QUERY_TIMEOUT_SECONDS * 1_000L;
    }
  }

  /** A query through the read port. */
  record Read(long at, String node, long newestId) {}

  /** One instance's diagnosis of the cluster, or its verdict on the group. */
  record Status(long at, String instance, String state, String detail) {}

  /**
   * @param newPrimary empty without a promotion
   * @param lossReported whether it asks for a review of its data loss
   * @param outageMillis negative if none is reported
   */
  record Incident(
      String kind,
      long start,
      String oldPrimary,
      String newPrimary,
      boolean lossless,
      boolean lossReported,
      long outageMillis) {}

  /**
   * One alert in a message that the channel received.
   *
   * @param state firing, resolved or closed
   * @param cluster empty for a region or the installation
   */
  record Notification(
      long at,
      String state,
      String kind,
      boolean critical,
      String cluster,
      String summary,
      long opened,
      long ended) {}

  /**
   * The campaign's own request to promote a named node.
   *
   * @param error empty if it succeeded
   */
  record Request(String target, boolean isFailover, long start, long end, String error) {}

  /** The moment at which a server's log or a client shows that the node is a primary. */
  record Promotion(long at, String node) {}

  /**
   * The product said before this fault that writes would resume without an operator, or that it
   * would ask for approval.
   */
  record Prediction(Fault fault, String statement, boolean fulfilled) {}

  /**
   * What the servers show after all faults have ended.
   *
   * @param unhealed why the cluster has not recovered, or empty
   * @param missing acknowledged writes that the primary lacks
   * @param rebuilds how many copies the operator requested on the product's advice
   */
  record Outcome(
      String unhealed,
      List<Write> missing,
      List<Promotion> promotions,
      long copies,
      int rebuilds) {}

  /** The edits that were in effect at some time in that period. */
  Stream<Edit> editsInEffect(long from, long to) {
    return edits.stream()
        .filter(it -> it.mayHaveApplied() && it.start() <= to && it.undone() >= from);
  }

  /** When writes on the route were acknowledged, with both ends of the round. */
  NavigableSet<Long> commitTimes(Route route) {
    NavigableSet<Long> times = new TreeSet<>(List.of(start, end));
    writes.stream()
        .filter(write -> write.acknowledged() && write.route() == route)
        .forEach(write -> times.add(write.end()));
    return times;
  }
}
