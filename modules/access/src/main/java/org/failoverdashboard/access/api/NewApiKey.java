package org.failoverdashboard.access.api;

/**
 * A newly created or rotated API key with its secret.
 *
 * @param secret the bearer credential; it cannot be retrieved later
 */
public record NewApiKey(ApiKey key, String secret) {
  /** Without the secret. */
  @Override
  public String toString() {
    return "NewApiKey[" + key.name() + "]";
  }
}
