package org.failoverdashboard.regions.api.inventory;

import java.util.UUID;

/** The identity of a cluster: a UUIDv7, given once and never reused. */
public record ClusterId(UUID value) {
  @Override
  public String toString() {
    return value.toString();
  }
}
