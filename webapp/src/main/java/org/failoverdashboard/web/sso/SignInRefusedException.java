package org.failoverdashboard.web.sso;

import org.jspecify.annotations.Nullable;

/** Thrown when an OIDC or LDAP sign-in is refused. */
public final class SignInRefusedException extends Exception {
  private static final long serialVersionUID = 1;

  private final SignInRefusal refusal;
  private final @Nullable String username;

  /**
   * @param detail for the audit event and the log; must not contain secrets or untrusted text
   */
  public SignInRefusedException(SignInRefusal refusal, String detail) {
    this(refusal, detail, null);
  }

  /**
   * @param username the username, if it has been verified
   */
  public SignInRefusedException(SignInRefusal refusal, String detail, @Nullable String username) {
    super(detail);
    this.refusal = refusal;
    this.username = username;
  }

  public SignInRefusal refusal() {
    return refusal;
  }

  public @Nullable String name() {
    return username;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }
}
