package org.failoverdashboard.group.domain;

import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Measures how long a value has stayed the same. */
public final class Stagnation {
  private final Time time;
  private @Nullable Object last;
  private long sinceNanos;

  public Stagnation(Time time) {
    this.time = time;
  }

  public Duration observe(Object value) {
    if (!value.equals(last)) {
      last = value;
      sinceNanos = time.nanoTime();
    }
    return Duration.ofNanos(time.nanoTime() - sinceNanos);
  }
}
