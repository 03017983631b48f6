package org.failoverdashboard.regions.api.edits;

import org.jspecify.annotations.Nullable;

/**
 * How an edit checks the servers of new nodes. A changed connection of an existing node is always
 * checked.
 */
public enum ServerCheck {
  /** Every server must respond. */
  REQUIRED,
  /** The servers that respond are checked, and the plan names the others. */
  IF_RESPONDING,
  /** New nodes are not contacted, for example because their hosts await a rebuild. */
  NONE;

  /** Converts the API's {@code check} parameter. */
  public static ServerCheck of(@Nullable Boolean check) {
    if (check == null) {
      return IF_RESPONDING;
    }
    return check ? REQUIRED : NONE;
  }
}
