package org.failoverdashboard.simulation.instance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.Fiber;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;

/** Runs operations on several nodes in parallel, with one fiber each. */
record FiberExecutor(SimulatedProcess process) implements ParallelExecutor {

  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    Map<Node, T> resultsByNode = new LinkedHashMap<>();
    List<Fiber> fibers = new ArrayList<>();
    for (Node node : nodes) {
      fibers.add(process.start("act-" + node.name(), () -> runTask(node, task, resultsByNode)));
    }
    return new Running<>(fibers, resultsByNode);
  }

  private static <T> void runTask(Node node, Task<T> task, Map<Node, T> resultsByNode)
      throws InterruptedException {
    try {
      resultsByNode.put(node, task.with(node));
    } catch (NodeOperationException failure) {
      resultsByNode.remove(node);
    }
  }

  private record Running<T>(List<Fiber> fibers, Map<Node, T> done) implements Pending<T> {
    @Override
    public Map<Node, T> await() throws InterruptedException {
      for (Fiber fiber : fibers) {
        fiber.end().await();
      }
      return done;
    }

    @Override
    public void cancel() throws InterruptedException {
      fibers.forEach(Fiber::interrupt);
      await();
    }
  }
}
