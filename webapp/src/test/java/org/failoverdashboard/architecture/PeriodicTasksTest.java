package org.failoverdashboard.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import jakarta.ejb.Schedule;
import jakarta.ejb.Schedules;
import jakarta.ejb.TimerService;
import org.failoverdashboard.common.tasks.PeriodicTaskScheduler;
import org.failoverdashboard.failover.internal.LeaseTimer;
import org.junit.jupiter.api.Test;

/** Checks that periodic work is a {@code PeriodicTask}, with its error handling and metric. */
final class PeriodicTasksTest {
  /** The leader lease has its own timer. */
  @Test
  void onlyTheSchedulerAndTheLeaseTimerCreateTimers() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(PeriodicTaskScheduler.class, LeaseTimer.class)
        .should()
        .dependOnClassesThat(
            belongToAnyOf(
                TimerService.class,
                Schedule.class,
                Schedules.class,
                jakarta.enterprise.concurrent.Schedule.class))
        .check(ProductClasses.classes());
  }
}
