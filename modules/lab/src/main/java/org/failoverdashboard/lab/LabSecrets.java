package org.failoverdashboard.lab;

import java.security.SecureRandom;
import java.util.HexFormat;

/** The passwords generated for one lab. */
public record LabSecrets(String superuser, String observer, String writer) {
  private static final SecureRandom RANDOM = new SecureRandom();

  static LabSecrets random() {
    return new LabSecrets(password(), password(), password());
  }

  public static String password() {
    byte[] bytes = new byte[16];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  @Override
  public String toString() {
    return "LabSecrets[***]";
  }
}
