package org.failoverdashboard.regions.domain;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A reference to an external password: {@code env:NAME} or {@code file:PATH}. */
public sealed interface PasswordReference {
  /** An environment variable of this process. */
  record Variable(String name) implements PasswordReference {}

  /** A file whose first line is the password. */
  record InFile(String path) implements PasswordReference {}

  /** Variables with this prefix are excluded, so that a node cannot be used to extract them. */
  String RESERVED_PREFIX = "FAILOVER_";

  Pattern VARIABLE_PATTERN = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

  /** Returns empty if the text is malformed or names a Failover Dashboard setting. */
  static Optional<PasswordReference> parse(@Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    if (text.startsWith("env:")) {
      String name = text.substring("env:".length());
      boolean nameAllowed =
          VARIABLE_PATTERN.matcher(name).matches() && !name.startsWith(RESERVED_PREFIX);
      return nameAllowed ? Optional.of(new Variable(name)) : Optional.empty();
    }
    boolean file = text.startsWith("file:/") && text.indexOf('\0') < 0;
    return file ? Optional.of(new InFile(text.substring("file:".length()))) : Optional.empty();
  }
}
