package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.regions.api.inventory.Node;

/** Runs a task on several nodes in parallel, with one virtual thread per node. */
@SingletonBean
public record VirtualThreadExecutor(ThreadFactory threads) implements ParallelExecutor {
  @Inject
  public VirtualThreadExecutor {}

  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    Map<Node, T> results = new ConcurrentHashMap<>();
    List<Thread> runningThreads = new ArrayList<>();
    for (Node node : nodes) {
      Thread thread = threads.newThread(() -> runTask(node, task, results));
      thread.setName("act-" + node.name());
      thread.start();
      runningThreads.add(thread);
    }
    return new Running<>(runningThreads, results);
  }

  private static <T> void runTask(Node node, Task<T> task, Map<Node, T> results) {
    try {
      results.put(node, task.with(node));
    } catch (NodeOperationException failure) {
      results.remove(node);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private record Running<T>(List<Thread> threads, Map<Node, T> done) implements Pending<T> {
    @Override
    public Map<Node, T> await() throws InterruptedException {
      for (Thread thread : threads) {
        thread.join();
      }
      return done;
    }

    @Override
    public void cancel() throws InterruptedException {
      threads.forEach(Thread::interrupt);
      await();
    }
  }
}
