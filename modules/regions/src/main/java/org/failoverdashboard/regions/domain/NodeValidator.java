package org.failoverdashboard.regions.domain;

import static java.util.Objects.requireNonNullElse;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/** Validates one node of an inventory document. */
public final class NodeValidator {
  private static final int POSTGRESQL_PORT = 5432;
  private static final int LAST_PORT = 65_535;
  private static final int MOST_PRIORITY = 1_000;
  private static final int LONGEST_PASSWORD = 1_000;

  // Host and database become parts of a JDBC address, where other characters have a meaning.
  private static final Pattern HOST =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?");
  private static final Pattern ADDRESS = Pattern.compile("(.+):([0-9]{1,5})");
  private static final String HOST_RULE =
      "must be a host name or an IPv4 address, such as db1.example.com";
  private static final Pattern DATABASE = Pattern.compile("[A-Za-z0-9_$.-]{1,63}");
  private static final String DATABASE_RULE =
      "must be the name of a database: 1 to 63 letters, digits, or one of _ $ . -";

  private NodeValidator() {}

  static DeclaredNode read(NodeForm form, FieldValidator fieldValidator) {
    String host = host(fieldValidator, "host", form.host());
    int port = port(fieldValidator, "port", form.port(), POSTGRESQL_PORT);
    return new DeclaredNode(
        fieldValidator.name("name", form.name()),
        fieldValidator.name("region", form.region()),
        isPrimary(fieldValidator, form.role()),
        host,
        port,
        otherHost(fieldValidator, form.replicationHost(), host),
        otherPort(fieldValidator, form.replicationPort(), port),
        promotion(fieldValidator, form.promotion()),
        fieldValidator.within("priority", form.priority(), -MOST_PRIORITY, MOST_PRIORITY, 0),
        requireNonNullElse(form.maintenance(), false),
        fieldValidator.matching(
            "database", requireNonNullElse(form.database(), "postgres"), DATABASE, DATABASE_RULE),
        fieldValidator.text("user", form.user()),
        secret(form, fieldValidator));
  }

  /** Null when the text is not {@code host:port}. */
  public static @Nullable HostPort address(String text) {
    Matcher parts = ADDRESS.matcher(text);
    if (!parts.matches() || !HOST.matcher(parts.group(1)).matches()) {
      return null;
    }
    int port = Integer.parseInt(parts.group(2));
    return port < 1 || port > LAST_PORT ? null : new HostPort(parts.group(1), port);
  }

  static String host(FieldValidator fieldValidator, String field, @Nullable String value) {
    return fieldValidator.matching(field, value, HOST, HOST_RULE).toLowerCase(Locale.ROOT);
  }

  static int port(
      FieldValidator fieldValidator, String field, @Nullable Integer value, int otherwise) {
    return fieldValidator.within(field, value, 1, LAST_PORT, otherwise);
  }

  private static @Nullable String otherHost(
      FieldValidator fieldValidator, @Nullable String value, String host) {
    String other = value == null ? host : host(fieldValidator, "replication_host", value);
    return other.equals(host) ? null : other;
  }

  private static @Nullable Integer otherPort(
      FieldValidator fieldValidator, @Nullable Integer value, int port) {
    int other = port(fieldValidator, "replication_port", value, port);
    return other == port ? null : other;
  }

  private static boolean isPrimary(FieldValidator fieldValidator, @Nullable String role) {
    return switch (requireNonNullElse(role, "standby")) {
      case "primary" -> true;
      case "standby" -> false;
      default -> {
        fieldValidator.reject("role", "must be primary or standby, was " + role);
        yield false;
      }
    };
  }

  private static Promotion promotion(FieldValidator fieldValidator, @Nullable String word) {
    return switch (requireNonNullElse(word, "allowed")) {
      case "allowed" -> Promotion.ALLOWED;
      case "never" -> Promotion.NEVER;
      default -> {
        fieldValidator.reject("promotion", "must be allowed or never, was " + word);
        yield Promotion.NEVER;
      }
    };
  }

  /** Reads the password source and rejects more than one. */
  private static PasswordSource secret(NodeForm form, FieldValidator fieldValidator) {
    boolean keep = Boolean.TRUE.equals(form.passwordStored());
    long ways =
        Stream.of(form.password(), form.passwordReference(), keep ? "keep" : null)
            .filter(Objects::nonNull)
            .count();
    if (ways > 1) {
      fieldValidator.reject(
          form.password() == null ? "password_reference" : "password",
          "specify only one of password, password_reference and password_stored");
    }
    if (form.password() != null) {
      return plain(form.password(), fieldValidator);
    }
    if (form.passwordReference() != null) {
      return reference(form.passwordReference(), fieldValidator);
    }
    return new PasswordSource.Stored();
  }

  private static PasswordSource plain(String password, FieldValidator fieldValidator) {
    if (password.isEmpty() || password.length() > LONGEST_PASSWORD) {
      fieldValidator.reject("password", "must have 1 to " + LONGEST_PASSWORD + " characters");
    }
    if (password.indexOf('\0') >= 0) {
      fieldValidator.reject("password", "must not contain the character NUL");
    }
    return new PasswordSource.Plain(password);
  }

  private static PasswordSource reference(String text, FieldValidator fieldValidator) {
    if (PasswordReference.parse(text).isEmpty()) {
      fieldValidator.reject(
          "password_reference",
          "must be env:NAME or file:/PATH, where NAME is an environment variable that"
              + " does not start with FAILOVER_");
    }
    return new PasswordSource.Reference(text);
  }
}
