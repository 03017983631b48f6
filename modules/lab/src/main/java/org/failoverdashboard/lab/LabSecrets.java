package org.failoverdashboard.lab;

import java.security.SecureRandom;
import java.util.HexFormat;
import org.postgresql.util.PasswordUtil;

/** The passwords generated for one lab. */
public record LabSecrets(String superuser, String monitor, String writer) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The same for all clusters of a JVM, so that they can share a data directory template. */
  private static final String SUPERUSER_PASSWORD = password();

  static LabSecrets random() {
    return new LabSecrets(SUPERUSER_PASSWORD, password(), password());
  }

  public static String password() {
    byte[] bytes = new byte[16];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /**
   * Returns a SCRAM secret with one iteration, for roles that only the lab and tests use. They open
   * a connection for each query, and most of its cost would be the default 4,096 iterations.
   */
  public static String fastScramSecret(String password) {
    byte[] salt = new byte[16];
    RANDOM.nextBytes(salt);
    return PasswordUtil.encodeScramSha256(password.toCharArray(), 1, salt);
  }

  @Override
  public String toString() {
    return "LabSecrets[***]";
  }
}
