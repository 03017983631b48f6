package org.failoverdashboard.web.operations;

import org.jspecify.annotations.Nullable;

/**
 * A request body that has only a reason.
 *
 * @param reason required
 */
public record ReasonForm(@Nullable String reason) {
  /** The reason of a body that may be missing; null when there is none. */
  public static @Nullable String given(@Nullable ReasonForm form) {
    return form == null ? null : form.reason();
  }
}
