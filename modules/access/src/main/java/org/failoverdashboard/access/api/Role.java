package org.failoverdashboard.access.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A set of permissions that can be granted on the whole installation or on one cluster. */
public enum Role {
  /** Can view monitored clusters. */
  VIEWER,
  /** Can also run operations: switchover, failover, drill, pause, maintenance, simulation. */
  OPERATOR,
  /** Can also change the inventory and manage access. */
  ADMIN,
  /** Can view everything, including permissions and the audit log, but cannot change anything. */
  AUDITOR;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<Role> parse(String text) {
    return Arrays.stream(values()).filter(role -> role.word().equals(text)).findFirst();
  }
}
