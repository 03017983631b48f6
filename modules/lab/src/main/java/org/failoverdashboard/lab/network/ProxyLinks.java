package org.failoverdashboard.lab.network;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;
import org.failoverdashboard.lab.network.LinkFault.Direction;
import org.jspecify.annotations.Nullable;

/** Tracks the latency and faults of a proxy's links by peer name. */
final class ProxyLinks {
  /** The peer that did not say its name. */
  static final String UNKNOWN_PEER = "";

  private final Map<String, Duration> latencyByPeer = new ConcurrentHashMap<>();
  private final Map<String, LinkFault> faultsByPeer = new ConcurrentHashMap<>();
  private final Map<Extra, LinkFault> extraFaults = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition faultChanged = lock.newCondition();
  private volatile Duration defaultLatency = Duration.ZERO;
  private volatile LinkFault globalFault = LinkFault.NONE;
  private volatile Jitter jitter = Jitter.NONE;

  /**
   * A fault that comes on top of all others and goes by itself.
   *
   * @param peer null for every peer
   */
  private record Extra(String id, @Nullable String peer) {}

  void latency(Duration oneWayDelay) {
    defaultLatency = oneWayDelay;
  }

  void latency(String peer, Duration oneWayDelay) {
    latencyByPeer.put(peer, oneWayDelay);
  }

  void jitter(Jitter newJitter) {
    jitter = newJitter;
  }

  Jitter jitter() {
    return jitter;
  }

  void fault(LinkFault fault) {
    globalFault = fault;
    signalChange();
  }

  void fault(String peer, LinkFault fault) {
    faultsByPeer.put(peer, fault);
    signalChange();
  }

  void add(String id, @Nullable String peer, LinkFault fault) {
    extraFaults.put(new Extra(id, peer), fault);
    signalChange();
  }

  void remove(String id) {
    extraFaults.keySet().removeIf(extra -> extra.id().equals(id));
    signalChange();
  }

  void heal() {
    faultsByPeer.clear();
    extraFaults.clear();
    fault(LinkFault.NONE);
  }

  /** What holds for a peer now; its delay is latency and fault together. */
  LinkFault effectiveFault(String peer) {
    Duration latency = latencyByPeer.getOrDefault(peer, defaultLatency);
    LinkFault fault = globalFault.and(faultsByPeer.getOrDefault(peer, LinkFault.NONE));
    for (Map.Entry<Extra, LinkFault> extra : extraFaults.entrySet()) {
      String targetPeer = extra.getKey().peer();
      fault = targetPeer == null || targetPeer.equals(peer) ? fault.and(extra.getValue()) : fault;
    }
    return latency.isZero() ? fault : fault.and(LinkFault.delayed(latency));
  }

  /** Blocks while the link is silent in this direction. */
  void awaitNotSilent(String peer, Direction direction) throws InterruptedException {
    if (!effectiveFault(peer).isSilent(direction)) {
      return;
    }
    lock.lockInterruptibly();
    try {
      while (effectiveFault(peer).isSilent(direction)) {
        faultChanged.await();
      }
    } finally {
      lock.unlock();
    }
  }

  private void signalChange() {
    lock.lock();
    try {
      faultChanged.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** By how much single packets are late, on top of everything else; any thread may ask. */
  static final class Jitter {
    static final Jitter NONE = new Jitter(Duration.ZERO, () -> 0);

    private final Duration maxJitter;
    private final RandomGenerator random;

    Jitter(Duration maxJitter, RandomGenerator random) {
      this.maxJitter = maxJitter;
      this.random = random;
    }

    boolean isNone() {
      return maxJitter.isZero();
    }

    /** From nothing to the most, all alike. */
    synchronized Duration nextDelay() {
      return isNone() ? Duration.ZERO : Duration.ofNanos(random.nextLong(maxJitter.toNanos() + 1));
    }
  }
}
