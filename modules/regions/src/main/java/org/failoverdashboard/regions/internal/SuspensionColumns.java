package org.failoverdashboard.regions.internal;

import jakarta.persistence.Embeddable;
import java.time.Instant;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/** The embedded columns for pause or maintenance details. All are null if none were recorded. */
@Embeddable
public class SuspensionColumns {
  private @Nullable String actorKind;
  private @Nullable String actorName;
  private @Nullable Instant since;
  private @Nullable String reason;
  private @Nullable Instant until;

  /** For Jakarta Persistence. */
  protected SuspensionColumns() {}

  SuspensionColumns(Suspension suspension) {
    this.actorKind = suspension.by().kind();
    this.actorName = suspension.by().name();
    this.since = suspension.since();
    this.reason = suspension.reason();
    this.until = suspension.until();
  }

  /** Returns null if no details were recorded. */
  static @Nullable Suspension toSuspension(@Nullable SuspensionColumns columns) {
    return columns == null ? null : columns.toSuspension();
  }

  private @Nullable Suspension toSuspension() {
    return actorKind == null || actorName == null || since == null || reason == null
        ? null
        : new Suspension(new Actor(actorKind, actorName), since, reason, until);
  }
}
