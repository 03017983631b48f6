package org.failoverdashboard.lab.network;

import java.time.Duration;

/**
 * A fault injected into a network link.
 *
 * @param delay added to the one-way latency
 * @param delayFromServer an additional delay for data from the server
 * @param bytesPerSecond the limit in each direction; 0 for none
 * @param silentToServer holds data to the server without dropping it
 * @param silentFromServer holds data from the server without dropping it
 * @param cut resets existing and new connections
 */
public record LinkFault(
    Duration delay,
    Duration delayFromServer,
    long bytesPerSecond,
    boolean silentToServer,
    boolean silentFromServer,
    boolean cut) {

  /** Nothing is wrong. */
  public static final LinkFault NONE = fault(false, false, false);

  /** Both directions are silent; connections stay open. */
  public static final LinkFault SILENT = fault(true, true, false);

  public static final LinkFault SILENT_TO_SERVER = fault(true, false, false);

  public static final LinkFault SILENT_FROM_SERVER = fault(false, true, false);

  public static final LinkFault CUT = fault(false, false, true);

  public static LinkFault delayed(Duration oneWayDelay) {
    return new LinkFault(oneWayDelay, Duration.ZERO, 0, false, false, false);
  }

  /**
   * What the server sends is late, what it is sent is not: a standby of it lags and still reports.
   */
  public static LinkFault lagging(Duration lag) {
    return new LinkFault(Duration.ZERO, lag, 0, false, false, false);
  }

  public static LinkFault throttled(long bytesPerSecond) {
    return new LinkFault(Duration.ZERO, Duration.ZERO, bytesPerSecond, false, false, false);
  }

  /** Both faults at once. */
  LinkFault and(LinkFault other) {
    return new LinkFault(
        delay.plus(other.delay),
        delayFromServer.plus(other.delayFromServer),
        slowerRate(bytesPerSecond, other.bytesPerSecond),
        silentToServer || other.silentToServer,
        silentFromServer || other.silentFromServer,
        cut || other.cut);
  }

  private static LinkFault fault(boolean silentToServer, boolean silentFromServer, boolean cut) {
    return new LinkFault(Duration.ZERO, Duration.ZERO, 0, silentToServer, silentFromServer, cut);
  }

  /** By how much a byte that travels this way is late. */
  public Duration delay(Direction direction) {
    return switch (direction) {
      case TO_SERVER -> delay;
      case FROM_SERVER -> delay.plus(delayFromServer);
    };
  }

  boolean isSilent(Direction direction) {
    return switch (direction) {
      case TO_SERVER -> silentToServer;
      case FROM_SERVER -> silentFromServer;
    };
  }

  private static long slowerRate(long rate, long other) {
    if (rate == 0 || other == 0) {
      return Math.max(rate, other);
    }
    return Math.min(rate, other);
  }

  /** Which way bytes travel. */
  public enum Direction {
    TO_SERVER,
    FROM_SERVER
  }
}
