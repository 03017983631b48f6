package org.failoverdashboard.core.plan;

import java.util.Collection;
import java.util.Map;
import org.failoverdashboard.regions.api.inventory.Node;

/** Runs a task on several nodes in parallel. */
public interface ParallelExecutor {
  /** The work for one node. */
  @FunctionalInterface
  interface Task<T> {
    T with(Node node) throws NodeOperationException, InterruptedException;
  }

  /** A group of running tasks. */
  interface Pending<T> {
    /** Waits for all tasks, and returns the results of the successful ones. */
    Map<Node, T> await() throws InterruptedException;

    /** Cancels the remaining tasks and waits for them to stop. */
    void cancel() throws InterruptedException;
  }

  <T> Pending<T> begin(Collection<Node> nodes, Task<T> task);
}
