package org.failoverdashboard.common.network;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A host name or IP address with a TCP port. */
public record HostPort(String host, int port) {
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

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
