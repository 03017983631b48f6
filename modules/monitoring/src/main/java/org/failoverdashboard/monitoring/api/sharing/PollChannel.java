package org.failoverdashboard.monitoring.api.sharing;

import java.util.function.Consumer;

/** Passes the load balancer polls of each instance to all instances. Messages can be lost. */
public interface PollChannel {
  /** Does not block. */
  void publishPolls(String message);

  /** Sets the listener, which also gets this instance's messages. It must not block. */
  void receivePolls(Consumer<String> listener);
}
