package org.failoverdashboard.regions.internal;

import jakarta.persistence.Embeddable;
import java.time.Instant;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.HandsOff;
import org.jspecify.annotations.Nullable;

/** The embedded columns for pause or maintenance details. All are null if none were recorded. */
@Embeddable
public class HandsOffColumns {
  private @Nullable String actorKind;
  private @Nullable String actorName;
  private @Nullable Instant since;
  private @Nullable String reason;
  private @Nullable Instant until;

  /** For Jakarta Persistence. */
  protected HandsOffColumns() {}

  HandsOffColumns(HandsOff said) {
    this.actorKind = said.by().kind();
    this.actorName = said.by().name();
    this.since = said.since();
    this.reason = said.reason();
    this.until = said.until();
  }

  /** Returns null if no details were recorded. */
  static @Nullable HandsOff read(@Nullable HandsOffColumns columns) {
    return columns == null ? null : columns.read();
  }

  private @Nullable HandsOff read() {
    return actorKind == null || actorName == null || since == null || reason == null
        ? null
        : new HandsOff(new Actor(actorKind, actorName), since, reason, until);
  }
}
