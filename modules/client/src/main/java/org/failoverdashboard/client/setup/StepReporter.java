package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.JsonTrees;

/** Executes a job's running step in this process, and reports its progress to the job. */
public final class StepReporter {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  /** Covers the reboot of the host whose instance this client uses. */
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(5);

  private static final int MAX_TEXT_LENGTH = 4_000;

  private final ClientSession session;
  private final String path;
  private final String stepStartedAt;
  private final CountDownLatch finished = new CountDownLatch(1);
  private long sequence;
  private String state = "RUNNING";
  private String detail = "the command line client is running.";
  private String output = "";

  public StepReporter(ClientSession session, JsonNode job, JsonNode step) {
    this.session = session;
    this.path =
        ApiClient.path(
            "clusters", job.path("cluster").asText(), "jobs", job.path("id").asText(), "report");
    this.stepStartedAt = step.path("started_at").asText();
  }

  /**
   * @param signalGrace how long the work may continue after Ctrl-C or a closed terminal
   */
  public void run(Duration signalGrace, Consumer<StepReporter> work) {
    Thread onSignal = new Thread(() -> stop(signalGrace));
    Runtime.getRuntime().addShutdownHook(onSignal);
    Thread.ofPlatform().daemon().start(this::sendHeartbeats);
    try {
      work.accept(this);
      reportSuccess();
    } catch (ClientException failure) {
      update("FAILED", String.valueOf(failure.getMessage()));
      trySend();
      throw failure;
    } finally {
      finished.countDown();
      PlanStep.removeHook(onSignal);
    }
  }

  /** The work is done even if the job has given up on it. */
  private void reportSuccess() {
    update("SUCCEEDED", "the command line client has finished.");
    try {
      send();
    } catch (ApiException e) {
      session.terminal().printError("The job did not record the result. " + e.getMessage());
    }
  }

  /** Shows an activity here and on the cluster page. */
  void begin(String activity) {
    session.printMessage("==> " + activity);
    update("RUNNING", activity + ".");
  }

  /**
   * Returns only if the job still allows the reboot.
   *
   * @param hostRunsInstance whether the reboot may interrupt the reports
   */
  void beginReboot(String activity, boolean hostRunsInstance) {
    update(hostRunsInstance ? "REBOOTING" : "RUNNING", activity + ".");
    send();
    session.printMessage("==> " + activity);
  }

  /** Shows a line here, and keeps it in the job. */
  synchronized void print(String line) {
    session.printMessage("    " + line);
    output += line + "\n";
    output = output.substring(Math.max(0, output.length() - MAX_TEXT_LENGTH));
  }

  /** Throws if the job has stopped, for example because the primary failed. */
  void send() {
    if (!session.await(MAX_OUTAGE, this::isDelivered)) {
      post();
    }
  }

  private boolean isDelivered() {
    try {
      post();
      return true;
    } catch (ApiException e) {
      if (!e.isTransient()) {
        throw e;
      }
      return false;
    }
  }

  private void trySend() {
    try {
      post();
    } catch (ApiException _) {
      // Without reports, the job ends by itself.
    }
  }

  private synchronized void update(String newState, String newDetail) {
    if (!state.equals("FAILED")) {
      state = newState;
      detail = newDetail.substring(0, Math.min(newDetail.length(), MAX_TEXT_LENGTH));
    }
  }

  /** A late heartbeat must not replace the result, so the requests do not overlap. */
  private void post() {
    synchronized (finished) {
      session.api().post(path, nextReport());
    }
  }

  private synchronized JsonNode nextReport() {
    return JsonTrees.object()
        .put("step_started_at", stepStartedAt)
        .put("sequence", ++sequence)
        .put("state", state)
        .put("detail", detail)
        .put("output", output);
  }

  private void sendHeartbeats() {
    while (!awaitFinish(REPORT_INTERVAL)) {
      trySend();
    }
  }

  private void stop(Duration grace) {
    if (grace.isPositive()) {
      session.terminal().printError("Finishing the change, so that the nodes do not differ ...");
    }
    if (!awaitFinish(grace)) {
      update("FAILED", "The command line client was interrupted. Run the command again.");
      trySend();
    }
    // The process exits before the command can print its result.
    session.terminal().printError(describeInterruption());
  }

  private synchronized String describeInterruption() {
    return state.equals("SUCCEEDED")
        ? "Every node has the change. Any later step, such as a restart, did not run."
        : detail;
  }

  private boolean awaitFinish(Duration timeout) {
    try {
      return finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
