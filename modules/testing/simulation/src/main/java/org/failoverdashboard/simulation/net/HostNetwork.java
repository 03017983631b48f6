package org.failoverdashboard.simulation.net;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.simulation.kernel.Scheduler;

/**
 * Simulates the directed links between hosts. As with TCP, data sent during a partition is
 * delivered afterwards, unless the sender has lost power.
 */
public final class HostNetwork {
  private record Link(String from, String to) {}

  private final Scheduler scheduler;
  private final Map<Link, Duration> delayByLink = new HashMap<>();
  private final Set<Link> cutLinks = new HashSet<>();
  private final Map<Link, Long> healedAtByLink = new HashMap<>();
  private final Map<Link, List<Runnable>> heldByLink = new HashMap<>();
  private final Set<String> rejectingHosts = new HashSet<>();
  private Duration defaultDelay = Duration.ofMillis(1);
  private Duration jitter = Duration.ZERO;
  private double lossRate;

  public HostNetwork(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** The delay of every link that was not given one of its own. */
  public void usualDelay(Duration oneWayDelay) {
    defaultDelay = oneWayDelay;
  }

  /** The delay between two hosts, in both directions. */
  public void delay(String host, String other, Duration oneWayDelay) {
    delayByLink.put(new Link(host, other), oneWayDelay);
    delayByLink.put(new Link(other, host), oneWayDelay);
  }

  /** Every message takes up to so much longer. */
  public void jitter(Duration maxJitter) {
    jitter = maxJitter;
  }

  /** This share of the messages is sent again after a while. */
  public void loss(double rate) {
    lossRate = rate;
  }

  /** From now on nothing gets from the one to the other. */
  public void cut(String from, String to) {
    cutLinks.add(new Link(from, to));
  }

  public void heal(String from, String to) {
    Link link = new Link(from, to);
    cutLinks.remove(link);
    healedAtByLink.put(link, scheduler.now());
    List<Runnable> heldMessages = heldByLink.remove(link);
    if (heldMessages != null) {
      heldMessages.forEach(message -> send(from, to, message));
    }
  }

  /** Makes the firewall of an isolated host answer with resets instead of dropping packets. */
  public void reject(String host, boolean enabled) {
    if (enabled) {
      rejectingHosts.add(host);
    } else {
      rejectingHosts.remove(host);
    }
  }

  public boolean rejects(String host) {
    return rejectingHosts.contains(host);
  }

  public void healAll() {
    rejectingHosts.clear();
    List.copyOf(cutLinks).forEach(link -> heal(link.from(), link.to()));
    lossRate = 0;
    jitter = Duration.ZERO;
  }

  /** True when both directions have been whole for so long. */
  public boolean openFor(Duration duration, String host, String other) {
    long since = scheduler.now() - duration.toNanos();
    return isOpenSince(since, new Link(host, other)) && isOpenSince(since, new Link(other, host));
  }

  private boolean isOpenSince(long since, Link link) {
    return !cutLinks.contains(link) && healedAtByLink.getOrDefault(link, Long.MIN_VALUE) <= since;
  }

  /** The host lost its power: what its kernel still held is gone. */
  public void forgetHeldBy(String host) {
    heldByLink.keySet().removeIf(link -> link.from().equals(host));
  }

  /** Delivers it later; on the same host at once. */
  public void send(String from, String to, Runnable delivery) {
    if (from.equals(to)) {
      scheduler.at(scheduler.now(), delivery);
      return;
    }
    Link link = new Link(from, to);
    if (cutLinks.contains(link)) {
      heldByLink.computeIfAbsent(link, key -> new ArrayList<>()).add(delivery);
      return;
    }
    scheduler.afterNanos(
        transitNanos(link),
        () -> {
          if (cutLinks.contains(link)) {
            heldByLink.computeIfAbsent(link, key -> new ArrayList<>()).add(delivery);
          } else {
            delivery.run();
          }
        });
  }

  private long transitNanos(Link link) {
    long baseNanos = delayByLink.getOrDefault(link, defaultDelay).toNanos();
    long maxJitterNanos = baseNanos / 10 + jitter.toNanos();
    long nanos = baseNanos + (maxJitterNanos > 0 ? scheduler.random().nextLong(maxJitterNanos) : 0);
    boolean retransmitted = lossRate > 0 && scheduler.random().nextDouble() < lossRate;
    return retransmitted ? nanos + Duration.ofMillis(200).toNanos() + baseNanos * 2 : nanos;
  }
}
