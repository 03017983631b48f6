package org.failoverdashboard.alerting.internal;

import jakarta.enterprise.event.Observes;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.tasks.StepStatus;

/** Collects the steps of this instance's periodic tasks. */
@SingletonBean
final class ScheduledSteps {
  private final List<StepStatus> steps = new CopyOnWriteArrayList<>();

  void register(@Observes StepStatus step) {
    steps.add(step);
  }

  /** Describes each step that is stuck or keeps failing. */
  List<String> stalls(long nowNanos) {
    return steps.stream().flatMap(step -> step.stall(nowNanos).stream()).sorted().toList();
  }
}
