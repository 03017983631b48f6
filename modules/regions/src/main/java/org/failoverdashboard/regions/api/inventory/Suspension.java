package org.failoverdashboard.regions.api.inventory;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * The details of a cluster pause or node maintenance.
 *
 * @param by who requested it
 * @param since the start, by the wall clock of the instance that handled the request
 * @param reason the reason that the user gave
 * @param until the expiry; null if it must be ended manually
 */
public record Suspension(Actor by, Instant since, String reason, @Nullable Instant until) {
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** The actor that keeps a node in maintenance while it holds a point-in-time restore. */
  public static final Actor RESTORE_ACTOR = Actor.rule("restore-cluster");

  /** The actor that keeps a node in maintenance while its data differs from the primary's. */
  public static final Actor AWAITING_REBUILD_ACTOR = Actor.rule("awaiting-rebuild");

  /** Creates a suspension without an expiry. */
  public Suspension(Actor actor, Instant since, String reason) {
    this(actor, since, reason, null);
  }

  /** Whether it has expired. */
  public boolean isExpired(Instant now) {
    return until != null && !now.isBefore(until);
  }

  /**
   * Returns a message suffix such as {@code " (admin: new kernel)"}, or an empty string for null.
   */
  public static String describe(@Nullable Suspension suspension) {
    if (suspension == null) {
      return "";
    }
    String untilText =
        suspension.until() == null ? "" : ", until " + TIME_FORMAT.format(suspension.until());
    return " (" + suspension.by().name() + untilText + ": " + suspension.reason() + ")";
  }
}
