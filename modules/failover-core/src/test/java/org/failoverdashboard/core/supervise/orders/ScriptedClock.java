package org.failoverdashboard.core.supervise.orders;

import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.SupervisorFixture;

/** A test clock that runs scripted changes while an operation waits. */
final class ScriptedClock implements Time {
  private final SupervisorFixture room;
  private final NavigableMap<Long, Runnable> due = new TreeMap<>();
  private Duration waited = Duration.ZERO;

  ScriptedClock(SupervisorFixture room) {
    this.room = room;
  }

  /** That happens once so many more seconds were waited. */
  void after(int seconds, Runnable happens) {
    due.put(waited.plusSeconds(seconds).toNanos(), happens);
  }

  Duration waited() {
    return waited;
  }

  @Override
  public Instant now() {
    return room.now();
  }

  @Override
  public long nanoTime() {
    return room.nanoTime();
  }

  @Override
  public void sleep(Duration duration) {
    room.advance(duration);
    waited = waited.plus(duration);
    while (!due.isEmpty() && due.firstKey() <= waited.toNanos()) {
      due.pollFirstEntry().getValue().run();
    }
  }
}
