package org.failoverdashboard.client.setup;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.jspecify.annotations.Nullable;

/** An argument of the form {@code [USER@]HOST[:PORT]}, with an SSH user and a PostgreSQL port. */
record ServerAddress(@Nullable String user, String host, int port) {
  static final int DEFAULT_PORT = 5432;
  private static final Pattern ARGUMENT_PATTERN =
      Pattern.compile("(?:(\\w[\\w.@-]*)@)?(\\w[\\w.-]*)(?::([1-9]\\d{0,4}))?");

  static ServerAddress parse(String text, int defaultPort) {
    Matcher parts = ARGUMENT_PATTERN.matcher(text);
    if (parts.matches()) {
      int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
      if (port <= 65_535) {
        return new ServerAddress(parts.group(1), parts.group(2), port);
      }
    }
    throw ClientException.usage(
        text + " is not a valid address. Use [USER@]HOST[:PORT], such as admin@db1.example.com.");
  }

  boolean isIpAddress() {
    return isIpAddress(host);
  }

  static boolean isIpAddress(String text) {
    return text.matches("[0-9.]+");
  }

  /** Returns the name of an IP address, if that name leads to no other address. */
  static Optional<String> nameOf(String ipAddress) {
    return Optional.of(InetAddress.ofLiteral(ipAddress).getCanonicalHostName())
        .filter(name -> !isIpAddress(name) && resolve(name).equals(List.of(ipAddress)))
        .map(name -> name.toLowerCase(Locale.ROOT));
  }

  /** Returns the IP addresses of a host; none if its name is unknown. */
  static List<String> resolve(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(InetAddress::getHostAddress).toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
