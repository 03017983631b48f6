package org.failoverdashboard.web.sso;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;
import org.failoverdashboard.common.StoredNames;

/** The reasons why an OIDC or LDAP sign-in can fail, with the message for the sign-in page. */
public enum SignInRefusal {
  /** The callback is expired or belongs to another browser. */
  STALE(
      "This sign-in has expired, was already used, or was started in another browser."
          + " Sign in again."),
  /** The identity provider denied the request. */
  DENIED("The identity provider denied the sign-in. Try again, or contact its administrator."),
  /** The identity provider's response failed validation. */
  INVALID(
      "Sign-in failed because the identity provider's response could not be verified."
          + " Ask %s to check the Failover Dashboard log."),
  NO_ROLE(
      "None of your groups has access to Failover Dashboard. Ask %s to add you to a"
          + " group with access, or to grant a role to one of your groups."),
  TOO_MANY_GROUPS(
      "The identity provider did not send your groups because there are too many. Ask"
          + " %s to configure it to send only this application's groups or roles: see"
          + " docs/operations/authentication.md."),
  NO_NAME(
      "The identity provider did not send a valid username. Ask %s to check"
          + " FAILOVER_OIDC_NAME_CLAIM."),
  NAME_TAKEN(
      "Another account from this identity provider already has your username. Ask %s to"
          + " delete that account on the Access page."),
  PASSWORD_OVER(
      "Your directory password has expired or must be changed. Change it, then sign in again."),
  DISABLED("Your account is disabled. Ask %s to enable it on the Access page."),
  @JsonProperty("AWAY")
  PROVIDER_UNAVAILABLE(
      "The identity provider is unavailable. Try again in a minute, or sign in with a password."),
  @JsonProperty("DATABASE_AWAY")
  DATABASE_UNAVAILABLE(
      "Single sign-on requires the control database, which is unavailable. The"
          + " administrator defined in the configuration can still sign in with a password."),
  BUSY("Too many sign-ins are in progress. Try again in a few seconds."),
  MISCONFIGURED("Single sign-on is misconfigured. See the Failover Dashboard log for details.");

  private final String advice;

  SignInRefusal(String advice) {
    this.advice = advice;
  }

  /** Returns the value used in URLs. */
  public String word() {
    return StoredNames.of(this).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the message for the user.
   *
   * @param contacts the administrators to contact
   */
  public String advice(String contacts) {
    return advice.replace("%s", contacts);
  }
}
