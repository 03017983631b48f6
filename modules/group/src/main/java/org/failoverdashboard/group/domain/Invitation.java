package org.failoverdashboard.group.domain;

import java.time.Instant;
import java.util.HexFormat;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * The group's record of its latest join token.
 *
 * @param digest the SHA-256 of the token's secret
 */
public record Invitation(String digest, Instant expiresAt, int remainingJoins) {
  static String digestOf(String secret) {
    return HexFormat.of().formatHex(Sha256.of(secret));
  }

  public boolean isOpen(Instant now) {
    return remainingJoins > 0 && now.isBefore(expiresAt);
  }
}
