package org.failoverdashboard.regions.api.inventory;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * An operator's word that a cluster is paused, or that a node is in maintenance.
 *
 * @param by who said so
 * @param since by the wall clock of the observer that was told
 * @param reason why, in that operator's words
 * @param until when it ends by itself; null where somebody has to end it
 */
public record HandsOff(Actor by, Instant since, String reason, @Nullable Instant until) {
  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** Until somebody ends it. */
  public HandsOff(Actor by, Instant since, String reason) {
    this(by, since, reason, null);
  }

  /** Whether it has ended by itself. */
  public boolean isOver(Instant now) {
    return until != null && !now.isBefore(until);
  }

  /** To end a sentence with: {@code " (admin: new kernel)"}; empty where nobody said a word. */
  public static String told(@Nullable HandsOff said) {
    if (said == null) {
      return "";
    }
    String until = said.until() == null ? "" : ", until " + MOMENT.format(said.until());
    return " (" + said.by().name() + until + ": " + said.reason() + ")";
  }
}
