package org.failoverdashboard.common.network;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The TLS settings for PostgreSQL connections, with the modes of libpq (PostgreSQL manual, 34.19,
 * "SSL Support").
 *
 * @param authorities a PEM file of CA certificates, which is read for every connection; empty for
 *     the JVM's default CAs
 */
public record ServerTls(Mode mode, Optional<Path> authorities) {
  /** The libpq default. */
  public static final ServerTls PREFERRED = new ServerTls(Mode.PREFER, Optional.empty());

  private static final String JAVA_SSL_FACTORY = "org.postgresql.ssl.DefaultJavaSSLFactory";

  /** The libpq {@code sslmode}. */
  public enum Mode {
    /** Nothing is encrypted. */
    DISABLE("disable"),
    /** Encrypts if the server requires it, without verification. */
    ALLOW("allow"),
    /** Encrypts if the server supports it, without verification. */
    PREFER("prefer"),
    /** Always encrypts, but does not prevent man-in-the-middle attacks. */
    REQUIRE("require"),
    /** Also verifies that a trusted CA signed the certificate. */
    VERIFY_CA("verify-ca"),
    /** Also verifies the host name. */
    VERIFY_FULL("verify-full");

    private final String modeName;

    Mode(String modeName) {
      this.modeName = modeName;
    }

    boolean verifiesCertificate() {
      return this == VERIFY_CA || this == VERIFY_FULL;
    }
  }

  /**
   * @param prefix the settings prefix for error messages, such as {@code FAILOVER_NODES}
   * @throws IllegalArgumentException if the settings are invalid
   */
  public static ServerTls of(String prefix, Optional<String> mode, Optional<String> caFile) {
    String modeName = mode.map(text -> text.strip().toLowerCase(Locale.ROOT)).orElse("prefer");
    Optional<Path> caPath = caFile.map(String::strip).filter(text -> !text.isEmpty()).map(Path::of);
    Mode parsedMode =
        Arrays.stream(Mode.values())
            .filter(candidate -> candidate.modeName.equals(modeName))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(unknownModeMessage(prefix, modeName)));
    if (caPath.isPresent() && !parsedMode.verifiesCertificate()) {
      throw new IllegalArgumentException(
          "%s_CA_FILE is set, but %s_TLS=%s does not verify certificates: set %s_TLS to verify-full"
              .formatted(prefix, prefix, modeName, prefix));
    }
    return new ServerTls(parsedMode, caPath);
  }

  private static String unknownModeMessage(String prefix, String modeName) {
    String validModes =
        Arrays.stream(Mode.values()).map(mode -> mode.modeName).collect(Collectors.joining(", "));
    return "%s_TLS \"%s\" is not one of %s".formatted(prefix, modeName, validModes);
  }

  /** Returns the JDBC driver properties. */
  public Map<String, String> properties() {
    if (!mode.verifiesCertificate()) {
      return Map.of("sslmode", mode.modeName);
    }
    return authorities
        .map(file -> Map.of("sslmode", mode.modeName, "sslrootcert", file.toString()))
        .orElse(Map.of("sslmode", mode.modeName, "sslfactory", JAVA_SSL_FACTORY));
  }
}
