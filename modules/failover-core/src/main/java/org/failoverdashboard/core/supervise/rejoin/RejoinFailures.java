package org.failoverdashboard.core.supervise.rejoin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Shares the results of rejoin commands and the requests for a retry between instances. */
final class RejoinFailures {
  private final FailoverRepository repository;

  /** Results that are not stored yet. An empty cause clears the failure. */
  private final Map<NodeId, Optional<String>> pendingResults = new ConcurrentHashMap<>();

  private Map<NodeId, RejoinFailure> storedFailures = Map.of();

  RejoinFailures(FailoverRepository repository) {
    this.repository = repository;
  }

  /** Performs no I/O, and may be called from any thread. */
  void report(NodeId node, RejoinAction.Result result) {
    pendingResults.put(node, result.succeeded() ? Optional.empty() : Optional.of(result.cause()));
  }

  void clear(NodeId node) {
    if (storedFailures.containsKey(node)) {
      pendingResults.put(node, Optional.empty());
    }
  }

  /** Stores the pending results, and reads those of all instances. */
  void refresh() throws FailoverLogException {
    for (Map.Entry<NodeId, Optional<String>> pendingResult : pendingResults.entrySet()) {
      repository.recordRejoinFailure(pendingResult.getKey(), pendingResult.getValue().orElse(null));
      pendingResults.remove(pendingResult.getKey(), pendingResult.getValue());
    }
    storedFailures =
        repository.rejoinFailures().stream()
            .collect(Collectors.toMap(RejoinFailure::node, Function.identity()));
  }

  List<RejoinFailure> failuresOf(Cluster cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> Stream.ofNullable(storedFailures.get(node.id())))
        .toList();
  }

  /** A pending result has already answered the request. */
  boolean isRetryRequested(NodeId node) {
    RejoinFailure failure = storedFailures.get(node);
    return failure != null && failure.retryRequested() && !pendingResults.containsKey(node);
  }
}
