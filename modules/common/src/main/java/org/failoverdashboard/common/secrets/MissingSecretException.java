package org.failoverdashboard.common.secrets;

/** Thrown when a secret cannot be read from its variable or file, or cannot be decrypted. */
public class MissingSecretException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MissingSecretException(String message) {
    super(message);
  }
}
