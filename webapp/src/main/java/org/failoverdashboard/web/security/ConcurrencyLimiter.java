package org.failoverdashboard.web.security;

import java.util.HashMap;
import java.util.Map;

/** Limits concurrent work in total and per caller, so that one caller cannot exclude all others. */
public final class ConcurrencyLimiter {
  private final int most;
  private final int mostOfOne;
  private final Map<String, Integer> inside = new HashMap<>();
  private int all;

  public ConcurrencyLimiter(int most, int mostOfOne) {
    this.most = most;
    this.mostOfOne = mostOfOne;
  }

  /** Tries to take a slot. After success the caller must call {@link #release}. */
  public synchronized boolean tryAcquire(String who) {
    int ofOne = inside.getOrDefault(who, 0);
    if (all >= most || ofOne >= mostOfOne) {
      return false;
    }
    inside.put(who, ofOne + 1);
    all++;
    return true;
  }

  public synchronized void release(String who) {
    inside.computeIfPresent(who, (_, many) -> many == 1 ? null : many - 1);
    all--;
  }
}
