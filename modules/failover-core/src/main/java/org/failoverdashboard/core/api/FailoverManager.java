package org.failoverdashboard.core.api;

import java.util.Locale;

/** An external failover manager to which operations are forwarded. */
public enum FailoverManager {
  PATRONI("Patroni"),
  CLOUDNATIVEPG("CloudNativePG");

  private final String displayName;

  FailoverManager(String displayName) {
    this.displayName = displayName;
  }

  public String displayName() {
    return displayName;
  }

  /** Names its inventory field, its rule and its readiness check. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
