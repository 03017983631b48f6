package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.JsonTrees;
import org.jspecify.annotations.Nullable;

/**
 * One step of a setup or release. It is complete in itself, so that a later run can continue after
 * it.
 */
public record PlanStep(String title, List<String> details, Runnable action) {
  /** Limits the wait for the current step, because an HTTP request ignores an interrupt. */
  private static final long STOP_TIMEOUT_SECONDS = 10;

  public void apply(ClientSession session) {
    session.printMessage("==> " + title);
    try {
      action.run();
    } catch (ClientException e) {
      throw new ClientException(
          e.status(),
          e.getMessage()
              + "\nThe earlier steps stay in effect. Fix the cause, and run the same command again to continue.",
          e);
    }
  }

  /**
   * Applies the steps of a move from or to Patroni. After a failure or Ctrl-C, it says which system
   * protects the cluster.
   */
  public static void applyAll(
      ClientSession session, List<PlanStep> steps, Supplier<String> protection) {
    Thread worker = Thread.currentThread();
    CountDownLatch stopped = new CountDownLatch(1);
    Thread onSignal =
        new Thread(() -> {
          // The JVM lets other threads run during a shutdown. A further step would outdate the
          // report.
          stop(worker, stopped);
          session.terminal().printError(protection.get());
        });
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      for (PlanStep step : steps) {
        if (!worker.isInterrupted()) {
          step.apply(session);
        }
      }
    } catch (ClientException e) {
      throw worker.isInterrupted()
          ? e
          : new ClientException(e.status(), e.getMessage() + "\n" + protection.get(), e);
    } finally {
      stopped.countDown();
      removeHook(onSignal);
    }
  }

  private static void stop(Thread worker, CountDownLatch stopped) {
    worker.interrupt();
    try {
      // After the timeout, the worker still starts no further step.
      boolean _ = stopped.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // A signal has started the hook. Its report must be the last output, so wait for the exit.
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  public static String format(List<PlanStep> steps, List<String> warnings) {
    StringBuilder text = new StringBuilder(steps.isEmpty() ? "\nNothing to change." : "");
    for (int i = 0; i < steps.size(); i++) {
      text.append("\n").append(i + 1).append(". ").append(steps.get(i).title());
      steps.get(i).details().forEach(detail -> text.append("\n   - ").append(detail));
    }
    warnings.forEach(warning -> text.append("\nWarning: ").append(warning));
    return text.toString();
  }

  static ObjectNode toJson(@Nullable String cluster, List<PlanStep> steps, List<String> warnings) {
    ObjectNode result = JsonTrees.object().put("cluster", cluster);
    ArrayNode items = result.putArray("steps");
    for (PlanStep step : steps) {
      step.details().forEach(items.addObject().put("title", step.title()).putArray("details")::add);
    }
    warnings.forEach(result.putArray("warnings")::add);
    return result;
  }
}
