package org.failoverdashboard.failover.api;

import java.util.Optional;

/** Provides the tokens that distinguish a load balancer's polls from anonymous requests. */
public interface PollTokens {

  /**
   * Returns the token for a cluster name, which is the same on every instance. Performs no I/O.
   *
   * @return empty until this instance has reached the control database
   */
  Optional<String> of(String cluster);
}
