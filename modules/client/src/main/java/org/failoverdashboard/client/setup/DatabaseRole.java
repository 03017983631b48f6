package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * A row of {@code pg_authid}. Passwords are compared with its hash, so that none is tried on a
 * server or sent to one.
 *
 * @param createdBySetup whether setup may change its password
 */
record DatabaseRole(String name, String passwordHash, boolean superuser, boolean createdBySetup) {
  private static final Pattern SCRAM_PATTERN =
      Pattern.compile("SCRAM-SHA-256\\$(\\d{1,7}):([^$]+)\\$.+");
  private static final int SCRAM_ITERATIONS = 4_096;

  private static final SecureRandom RANDOM = new SecureRandom();

  static DatabaseRole create(String name, String password) {
    return new DatabaseRole(
        name, scramHash(password, randomBytes(), SCRAM_ITERATIONS), false, true);
  }

  static String newPassword() {
    return HexFormat.of().formatHex(randomBytes());
  }

  private static byte[] randomBytes() {
    byte[] bytes = new byte[16];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  String authenticationMethod() {
    return passwordHash.startsWith("md5") ? "md5" : "scram-sha-256";
  }

  boolean hasPassword(String password) {
    Matcher scramMatcher = SCRAM_PATTERN.matcher(passwordHash);
    return passwordHash.equals(
        scramMatcher.matches()
            ? scramHash(
                password,
                Base64.getDecoder().decode(scramMatcher.group(2)),
                Integer.parseInt(scramMatcher.group(1)))
            : md5Hash(password));
  }

  private String md5Hash(String password) {
    try {
      return "md5"
          + HexFormat.of()
              .formatHex(
                  MessageDigest.getInstance("MD5").digest((password + name).getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime lacks MD5", e);
    }
  }

  /** RFC 5802, section 3, in the format of RFC 5803. */
  private static String scramHash(String password, byte[] salt, int iterations) {
    try {
      char[] normalized = Normalizer.normalize(password, Normalizer.Form.NFKC).toCharArray();
      byte[] saltedPassword =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
              .generateSecret(new PBEKeySpec(normalized, salt, iterations, 256))
              .getEncoded();
      Base64.Encoder base64 = Base64.getEncoder();
      return "SCRAM-SHA-256$%s:%s$%s:%s"
          .formatted(
              iterations,
              base64.encodeToString(salt),
              base64.encodeToString(
                  Sha256.digest().digest(Sha256.hmac(saltedPassword, "Client Key"))),
              base64.encodeToString(Sha256.hmac(saltedPassword, "Server Key")));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime lacks PBKDF2", e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
