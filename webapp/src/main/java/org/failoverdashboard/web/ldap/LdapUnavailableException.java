package org.failoverdashboard.web.ldap;

/** Thrown when credentials cannot be checked because the LDAP directory is unavailable. */
public final class LdapUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public LdapUnavailableException(String directoryName, Throwable cause) {
    super(directoryName + " is unavailable or returned an error", cause);
  }
}
