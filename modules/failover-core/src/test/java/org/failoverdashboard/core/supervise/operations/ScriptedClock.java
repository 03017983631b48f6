package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.SupervisorFixture;

/** A test clock that runs scripted changes while an operation waits. */
final class ScriptedClock implements Time {
  private final SupervisorFixture fixture;
  private final NavigableMap<Long, Runnable> scheduledActions = new TreeMap<>();
  private Duration elapsed = Duration.ZERO;

  ScriptedClock(SupervisorFixture fixture) {
    this.fixture = fixture;
  }

  /** That happens once so many more seconds were waited. */
  void schedule(int seconds, Runnable action) {
    scheduledActions.put(elapsed.plusSeconds(seconds).toNanos(), action);
  }

  Duration elapsed() {
    return elapsed;
  }

  @Override
  public Instant now() {
    return fixture.now();
  }

  @Override
  public long nanoTime() {
    return fixture.nanoTime();
  }

  @Override
  public void sleep(Duration duration) {
    fixture.advance(duration);
    elapsed = elapsed.plus(duration);
    while (!scheduledActions.isEmpty() && scheduledActions.firstKey() <= elapsed.toNanos()) {
      scheduledActions.pollFirstEntry().getValue().run();
    }
  }
}
