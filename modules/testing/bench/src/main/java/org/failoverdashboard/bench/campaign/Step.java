package org.failoverdashboard.bench.campaign;

import java.nio.file.Files;
import java.util.function.BooleanSupplier;

/**
 * A moment at which a fault is injected. The servers' own logs and files show it, so it works with
 * any release.
 */
enum Step {
  START(""),
  DETACH("parameter \"primary_conninfo\" changed to \"\""),
  PROMOTION_REQUEST("received promote request"),
  PROMOTION("archive recovery complete"),
  REPOINT("started streaming WAL"),
  /** By a switchover or a rejoin. */
  SHUTDOWN("received fast shutdown request"),
  REWIND(""),
  STANDBY_START("entering standby mode"),
  /** Of the control primary. */
  ELECTION("received promote request");

  private final String message;

  Step(String message) {
    this.message = message;
  }

  /** How long after the end of the round's first fault this step can still follow. */
  long timeoutMillis() {
    return this == SHUTDOWN || this == REWIND || this == STANDBY_START ? 40_000 : 10_000;
  }

  /** Returns a test for whether the host has reached this step since this call. */
  BooleanSupplier watch(Host host, Shape shape) {
    if (this == REWIND) {
      return () -> Files.exists(host.disk().resolve(shape.version() + "/main/.rejoin-new"));
    }
    LogTail log =
        new LogTail(
            this == ELECTION
                ? host.disk().resolve("instance/group/postgres.log")
                : host.serverLog());
    return () -> log.read().contains(message);
  }
}
