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

  SuspensionColumns(Suspension said) {
    this.actorKind = said.by().kind();
    this.actorName = said.by().name();
    this.since = said.since();
    this.reason = said.reason();
    this.until = said.until();
  }

  /** Returns null if no details were recorded. */
  static @Nullable Suspension read(@Nullable SuspensionColumns columns) {
    return columns == null ? null : columns.read();
  }

  private @Nullable Suspension read() {
    return actorKind == null || actorName == null || since == null || reason == null
        ? null
        : new Suspension(new Actor(actorKind, actorName), since, reason, until);
  }
}
