package org.failoverdashboard.core.plan;

/** Stops the quiesced primary of a switchover, so that it writes no WAL that the target lacks. */
@FunctionalInterface
public interface PrimaryShutdown {
  /** Leaves the primary running. It is rewound afterwards. */
  PrimaryShutdown NONE = () -> {};

  /** Returns when the primary has stopped sending WAL to the target. */
  void run() throws NodeOperationException, InterruptedException;
}
