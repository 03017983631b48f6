package org.failoverdashboard.access.domain;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import org.failoverdashboard.access.api.SessionRenewal;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * A single-use token that renews a session: 256 secret bits and an HMAC tag. The tag rejects forged
 * tokens without a database query.
 *
 * <p>Each token is derived from its predecessor with a server-side key. All instances therefore
 * compute the same successor, and no token is stored in plain text.
 *
 * @param text the complete token
 */
public record RefreshToken(String text) {
  private static final int SECRET_BYTES = 32;
  private static final int TAG_BYTES = 16;
  private static final Pattern TOKEN_PATTERN =
      Pattern.compile("[A-Za-z0-9_-]{43}\\.[A-Za-z0-9_-]{22}");

  public static RefreshToken first(SecureRandom random, SecretKey key) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return fromSecret(encodeBase64(secret), key);
  }

  /** Parses a token; returns empty if its format or tag is invalid. */
  public static Optional<RefreshToken> parse(String text, SecretKey key) {
    if (!TOKEN_PATTERN.matcher(text).matches()) {
      return Optional.empty();
    }
    RefreshToken expectedToken = fromSecret(text.substring(0, text.indexOf('.')), key);
    boolean genuine =
        MessageDigest.isEqual(expectedToken.text.getBytes(US_ASCII), text.getBytes(US_ASCII));
    return genuine ? Optional.of(expectedToken) : Optional.empty();
  }

  /** Derives the successor. */
  public RefreshToken next(SecretKey key) {
    return fromSecret(encodeBase64(Sha256.hmac(key.getEncoded(), "next " + text)), key);
  }

  /** Returns the hash that is stored. */
  public String hash() {
    return SessionRenewal.digest(text);
  }

  private static RefreshToken fromSecret(String secret, SecretKey key) {
    byte[] tag = Arrays.copyOf(Sha256.hmac(key.getEncoded(), "tag " + secret), TAG_BYTES);
    return new RefreshToken(secret + "." + encodeBase64(tag));
  }

  private static String encodeBase64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "RefreshToken[***]";
  }
}
