package org.failoverdashboard.client;

import java.util.Locale;

/** The value of an option such as {@code --verify on}. */
public enum OnOff {
  ON,
  OFF;

  /** Returns the spelling for shell completion. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
