package org.failoverdashboard.common.time;

import java.util.UUID;

/** Generates unique ids. */
@FunctionalInterface
public interface IdGenerator {
  /** Returns a new time-ordered UUIDv7 (RFC 9562, section 5.7). */
  UUID next();
}
