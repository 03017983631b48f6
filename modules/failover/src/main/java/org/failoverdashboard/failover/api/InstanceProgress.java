package org.failoverdashboard.failover.api;

/** The watchdog's verdict on this instance. */
public interface InstanceProgress {
  /** Whether probing or supervision has stopped. Such an instance exits within seconds. */
  boolean isStalled();
}
