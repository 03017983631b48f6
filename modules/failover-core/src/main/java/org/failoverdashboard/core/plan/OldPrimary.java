package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The primary that is being replaced: it is fenced as soon as it answers, beside everything else.
 *
 * <p>Invariant: nothing waits for it. A fence that may have been raised is lifted when the failover
 * is given up.
 */
final class OldPrimary {
  /** A primary that returns shall not serve its clients for long. */
  private static final Duration BETWEEN = Duration.ofMillis(250);

  /** Empty when it must not be acted on. */
  private final Optional<Node> node;

  /** Whether a fence holds whoever insists: not those who wait for no standby. */
  private final boolean holdsAll;

  private final Servers servers;
  private final Together together;
  private final Mandate mandate;
  private final Time time;
  private final AtomicReference<@Nullable String> proof = new AtomicReference<>();
  private final AtomicBoolean mayBeFenced = new AtomicBoolean();
  private final AtomicBoolean fenced = new AtomicBoolean();
  private final AtomicBoolean away = new AtomicBoolean();
  private final AtomicBoolean cameBack = new AtomicBoolean();
  private final AtomicBoolean enough = new AtomicBoolean();
  private final AtomicBoolean watched = new AtomicBoolean();
  private volatile long until;
  private Together.@Nullable Pending<Node> attempt;
  private Together.@Nullable Pending<Node> watch;

  OldPrimary(
      Electorate electorate, Servers servers, Together together, Mandate mandate, Time time) {
    this.node = electorate.touchablePrimary();
    this.holdsAll = electorate.waited().waitingForNobody().isEmpty();
    this.servers = servers;
    this.together = together;
    this.mandate = mandate;
    this.time = time;
  }

  /** An earlier leader may have fenced it. */
  void perhapsFenced() {
    mayBeFenced.set(true);
  }

  /** Tries once, beside the cut. */
  void tryToFence() {
    if (attempt == null) {
      attempt = together.begin(nodes(), this::fence);
    }
  }

  /** Fences it whenever it comes back after the first try, from now on for so long at most. */
  void watchFor(Duration atMost) {
    until = time.nanoTime() + atMost.toNanos();
    if (!fenced.get() && !watched.getAndSet(true)) {
      watch = together.begin(nodes(), this::watch);
    }
  }

  private Node watch(Node old) throws InterruptedException {
    try {
      while (!enough.get() && time.nanoTime() - until < 0) {
        time.sleep(BETWEEN);
        try {
          return fence(old);
        } catch (ServerException stillAway) {
          // It is tried again.
        }
      }
      return old;
    } finally {
      watched.set(false);
    }
  }

  private Node fence(Node old) throws ServerException {
    mandate.renew(Step.FENCE, old);
    try {
      int ended = servers.fence(old);
      mayBeFenced.set(true);
      fenced.set(true);
      cameBack.set(away.get());
      proof.set(
          holdsAll
              ? old.name() + " was made read-only, " + ended + " of its sessions ended"
              : null);
      return old;
    } catch (ServerException failed) {
      away.set(true);
      if (failed.gone()) {
        proof.compareAndSet(null, old.name() + " refuses connections");
      } else {
        mayBeFenced.set(true);
      }
      throw failed;
    }
  }

  boolean isFenced() {
    return fenced.get();
  }

  /** Whether this is a failover by now: no switchover ends whom it quiesced. */
  boolean isTried() {
    return attempt != null;
  }

  /** Whether it was fenced only when it came back: it would serve again. */
  boolean cameBack() {
    return cameBack.get();
  }

  /** Why it can acknowledge nothing, as far as it showed itself; empty when that is not proved. */
  Optional<String> proof() {
    return Optional.ofNullable(proof.get());
  }

  /** Returns when nothing more is under way with it. */
  void leave() throws InterruptedException {
    enough.set(true);
    if (watch != null) {
      watch.cancel();
    }
    if (attempt != null) {
      attempt.cancel();
    }
  }

  /** The nodes whose fence must be lifted, should the failover be given up. */
  List<Node> toLift() {
    return mayBeFenced.get() ? List.copyOf(nodes()) : List.of();
  }

  private Collection<Node> nodes() {
    return node.stream().toList();
  }
}
