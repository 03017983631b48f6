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
  private final Map<NodeId, Optional<String>> pending = new ConcurrentHashMap<>();

  private Map<NodeId, RejoinFailure> stored = Map.of();

  RejoinFailures(FailoverRepository repository) {
    this.repository = repository;
  }

  /** Performs no I/O, and may be called from any thread. */
  void report(NodeId node, RejoinAction.Result result) {
    pending.put(node, result.succeeded() ? Optional.empty() : Optional.of(result.cause()));
  }

  void clear(NodeId node) {
    if (stored.containsKey(node)) {
      pending.put(node, Optional.empty());
    }
  }

  /** Stores the pending results, and reads those of all instances. */
  void refresh() throws FailoverLogException {
    for (Map.Entry<NodeId, Optional<String>> result : pending.entrySet()) {
      repository.recordRejoinFailure(result.getKey(), result.getValue().orElse(null));
      pending.remove(result.getKey(), result.getValue());
    }
    stored =
        repository.rejoinFailures().stream()
            .collect(Collectors.toMap(RejoinFailure::node, Function.identity()));
  }

  List<RejoinFailure> of(Cluster cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> Stream.ofNullable(stored.get(node.id())))
        .toList();
  }

  /** A pending result has already answered the request. */
  boolean isRetryRequested(NodeId node) {
    RejoinFailure failure = stored.get(node);
    return failure != null && failure.retryRequested() && !pending.containsKey(node);
  }
}
