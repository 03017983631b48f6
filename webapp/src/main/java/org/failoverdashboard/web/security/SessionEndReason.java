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

  private final String sentence;

  SessionEndReason(String sentence) {
    this.sentence = sentence;
  }

  public String sentence() {
    return sentence;
  }

  /** Returns the query string for the sign-in page. */
  public String query() {
    return PARAMETER + "=" + word();
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * @param word the query parameter value, or null
   */
  public static Optional<SessionEndReason> of(@Nullable String word) {
    return Stream.of(values()).filter(end -> end.word().equals(word)).findFirst();
  }
}
