package org.failoverdashboard.access.api;

import java.security.KeyPair;
import java.time.Instant;
import java.util.UUID;

/**
 * A P-256 key pair that signs access tokens.
 *
 * @param id the {@code kid} of its tokens
 * @param signsFrom when it becomes the signing key
 */
public record TokenSigningKey(UUID id, KeyPair pair, Instant signsFrom) {
  /** Without the private key. */
  @Override
  public String toString() {
    return "TokenSigningKey[" + id + "]";
  }
}
