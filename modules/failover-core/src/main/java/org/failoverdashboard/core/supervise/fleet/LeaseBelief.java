package org.failoverdashboard.core.supervise.fleet;

import java.time.Duration;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * What an observer believes of its lease between two renewals.
 *
 * <p>Invariant: it stops believing in it a good while before the control database does, whose clock
 * alone says whether the lease has run out.
 */
public abstract class LeaseBelief implements Leadership {
  /** What each renewal asks for. */
  public static final Duration TTL = Duration.ofSeconds(6);

  private static final Duration MARGIN = Duration.ofSeconds(2);

  private record Held(long token, long untilNanos) {}

  private final Time time;
  private volatile @Nullable Held held;

  protected LeaseBelief(Time time) {
    this.time = time;
  }

  /**
   * The control database answered.
   *
   * @param askedNanos when it was asked: the lease may have begun at that moment
   * @param token 0 when another observer holds it
   */
  protected final void renewed(long askedNanos, long token) {
    held = token == 0 ? null : new Held(token, askedNanos + TTL.minus(MARGIN).toNanos());
  }

  @Override
  public final boolean leading() {
    Held now = held;
    return now != null && time.nanoTime() - now.untilNanos() < 0;
  }

  @Override
  public final long token() {
    Held now = held;
    return now == null ? 0 : now.token();
  }
}
