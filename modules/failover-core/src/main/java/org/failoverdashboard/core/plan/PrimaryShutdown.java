package org.failoverdashboard.core.plan;

import java.time.Duration;

/** Stops the quiesced primary of a switchover, so that it writes no WAL that the target lacks. */
@FunctionalInterface
public interface PrimaryShutdown {
  /** Leaves the primary running. It is rewound afterwards. */
  PrimaryShutdown NONE = _ -> {};

  /**
   * Returns when the primary has stopped sending WAL to the target, and fails after the limit at
   * the latest.
   */
  void run(Duration limit) throws NodeOperationException, InterruptedException;

  /** Starts the login and the checks on the host, without blocking. The server keeps running. */
  default void prepare() {}

  /** Whether {@link #prepare} is still worth waiting for. */
  default boolean isPreparing() {
    return false;
  }

  /** Whether {@link #run} will try to stop the server. */
  default boolean isPlanned() {
    return this != NONE;
  }

  /** Whether the former primary may need a full copy if it is not stopped. */
  default boolean avoidsCopy() {
    return false;
  }

  /**
   * Ends a prepared shutdown. If the server has stopped already, it is started again, still fenced.
   */
  default void cancel() {}
}
