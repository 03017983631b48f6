package org.failoverdashboard.common.network;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A host name or IP address with a TCP port. */
public record HostPort(String host, int port) {
  /** A host that is safe in a JDBC address, where other characters have a meaning. */
  public static final Pattern HOST_PATTERN =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?");

  private static final Pattern ADDRESS_PATTERN =
      Pattern.compile("([A-Za-z0-9][\\w.-]{0,252})(?::(\\d{1,5}))?");

  public HostPort {
    if (host.isBlank()) {
      throw new IllegalArgumentException("host must not be blank");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port must be between 1 and 65535, was " + port);
    }
  }

  /** Parses {@code host} or {@code host:port}, where the host is a name or an IPv4 address. */
  public static Optional<HostPort> parse(String text, int defaultPort) {
    Matcher match = ADDRESS_PATTERN.matcher(text.strip());
    if (!match.matches()) {
      return Optional.empty();
    }
    int port = match.group(2) == null ? defaultPort : Integer.parseInt(match.group(2));
    return port < 1 || port > 65_535
        ? Optional.empty()
        : Optional.of(new HostPort(match.group(1), port));
  }

  /** Parses exactly {@code host:port}; null for any other text. */
  public static @Nullable HostPort parseWithPort(String text) {
    return parse(text, 0)
        .filter(it -> text.equals(text.strip()) && HOST_PATTERN.matcher(it.host).matches())
        .orElse(null);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
