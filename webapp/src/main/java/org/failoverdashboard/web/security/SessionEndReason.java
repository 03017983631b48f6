package org.failoverdashboard.web.security;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reason why a session ended, shown on the sign-in page. */
public enum SessionEndReason {
  OVER("Your session has expired or was revoked. Sign in to continue."),
  PASSWORD_CHANGED("Your password was changed. Sign in with the new one."),
  EVERYWHERE("You are signed out everywhere.");

  public static final String PARAMETER = "ended";

  private final String message;

  SessionEndReason(String message) {
    this.message = message;
  }

  public String sentence() {
    return message;
  }

  /** Returns the query string for the sign-in page. */
  public String query() {
    return PARAMETER + "=" + parameterValue();
  }

  private String parameterValue() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * @param value the query parameter value, or null
   */
  public static Optional<SessionEndReason> of(@Nullable String value) {
    return Stream.of(values()).filter(end -> end.parameterValue().equals(value)).findFirst();
  }
}
