package org.failoverdashboard.access.domain;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * The secret of an API key: {@code fdk_}, a public prefix, a dot and 256 random bits. With this
 * much entropy an unsalted SHA-256 hash is enough.
 *
 * @param text the complete secret
 */
public record ApiKeySecret(String text) {
  private static final String KEY_PREFIX = "fdk_";
  private static final Pattern KEY_PATTERN =
      Pattern.compile("fdk_[A-Za-z0-9_-]{8}\\.[A-Za-z0-9_-]{43}");
  private static final int PREFIX_BYTES = 6;
  private static final int SECRET_BYTES = 32;

  public static ApiKeySecret random(SecureRandom random) {
    return new ApiKeySecret(
        KEY_PREFIX + randomText(random, PREFIX_BYTES) + "." + randomText(random, SECRET_BYTES));
  }

  private static String randomText(SecureRandom random, int bytes) {
    byte[] randomBytes = new byte[bytes];
    random.nextBytes(randomBytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(randomBytes);
  }

  public static Optional<ApiKeySecret> parse(String text) {
    return KEY_PATTERN.matcher(text).matches()
        ? Optional.of(new ApiKeySecret(text))
        : Optional.empty();
  }

  /** {@code fdk_} and eight characters. */
  public String prefix() {
    return text.substring(0, text.indexOf('.'));
  }

  public byte[] hash() {
    return Sha256.of(text);
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return prefix();
  }
}
