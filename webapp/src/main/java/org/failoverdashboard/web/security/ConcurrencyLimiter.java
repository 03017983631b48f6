package org.failoverdashboard.web.security;

import java.util.HashMap;
import java.util.Map;

/** Limits concurrent work in total and per caller, so that one caller cannot exclude all others. */
public final class ConcurrencyLimiter {
  private final int maxTotal;
  private final int maxPerCaller;
  private final Map<String, Integer> activeByCaller = new HashMap<>();
  private int activeTotal;

  public ConcurrencyLimiter(int maxTotal, int maxPerCaller) {
    this.maxTotal = maxTotal;
    this.maxPerCaller = maxPerCaller;
  }

  /** Tries to take a slot. After success the caller must call {@link #release}. */
  public synchronized boolean tryAcquire(String caller) {
    int callerActiveCount = activeByCaller.getOrDefault(caller, 0);
    if (activeTotal >= maxTotal || callerActiveCount >= maxPerCaller) {
      return false;
    }
    activeByCaller.put(caller, callerActiveCount + 1);
    activeTotal++;
    return true;
  }

  public synchronized void release(String caller) {
    activeByCaller.computeIfPresent(caller, (_, count) -> count == 1 ? null : count - 1);
    activeTotal--;
  }
}
