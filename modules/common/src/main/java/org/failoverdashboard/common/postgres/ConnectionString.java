package org.failoverdashboard.common.postgres;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;

/**
 * Parses and edits a libpq connection string, such as {@code primary_conninfo}. It reads the
 * keyword/value and URI formats as libpq does (PostgreSQL manual, 32.1.1; fe-connect.c, {@code
 * conninfo_parse} and {@code conninfo_uri_parse_options}) and writes the keyword/value format.
 *
 * <p>Invariant: messages and {@link #toString} never contain values, which may be passwords.
 */
public final class ConnectionString {
  private static final String HOST = "host";
  private static final String HOST_ADDRESS = "hostaddr";
  private static final String PORT = "port";
  private static final String SERVICE = "service";
  private static final String TARGET_SESSION_ATTRS = "target_session_attrs";

  /** Values of {@code target_session_attrs} that reject a primary. */
  private static final Set<String> STANDBY_SESSION_ATTRS = Set.of("standby", "read-only");

  /** The first character of a Unix socket directory or abstract socket name. */
  private static final Set<Character> SOCKET_PREFIXES = Set.of('/', '@');

  private final Map<String, String> values;

  private ConnectionString(Map<String, String> values) {
    this.values = values;
  }

  /**
   * @throws IllegalArgumentException when libpq could not read it either
   */
  public static ConnectionString parse(String text) {
    for (String prefix : List.of("postgresql://", "postgres://")) {
      if (text.startsWith(prefix)) {
        return new ConnectionString(new Uri(text, prefix.length()).read());
      }
    }
    return new ConnectionString(new Pairs(text).read());
  }

  public Optional<String> value(String keyword) {
    return Optional.ofNullable(values.get(keyword)).filter(value -> !value.isEmpty());
  }

  /**
   * Whether libpq verifies the host name. {@code sslrootcert=system} implies this (PostgreSQL
   * manual, 32.1.2).
   */
  public boolean checksHost() {
    return value("sslmode").filter("verify-full"::equals).isPresent()
        || value("sslrootcert").filter("system"::equals).isPresent();
  }

  /** Returns the {@code host} and then the {@code hostaddr} entries, without Unix sockets. */
  public List<HostPort> addresses() {
    List<HostPort> addresses = new ArrayList<>();
    String[] ports = values.getOrDefault(PORT, "").split(",", -1);
    for (String keyword : List.of(HOST, HOST_ADDRESS)) {
      String[] hosts = values.getOrDefault(keyword, "").split(",", -1);
      for (int i = 0; i < hosts.length; i++) {
        int port = parsePort(ports[Math.min(i, ports.length - 1)]);
        if (!hosts[i].isBlank() && !SOCKET_PREFIXES.contains(hosts[i].charAt(0)) && port > 0) {
          addresses.add(new HostPort(hosts[i], port));
        }
      }
    }
    return List.copyOf(addresses);
  }

  /** Returns 0 for an invalid port. */
  private static int parsePort(String text) {
    String port = text.strip();
    if (port.isEmpty()) {
      return 5432;
    }
    return port.matches("\\d{1,5}") && Integer.parseInt(port) <= 65_535
        ? Integer.parseInt(port)
        : 0;
  }

  /**
   * Returns a copy that points only to the given primary. With several hosts, a standby could
   * connect to a former primary and confirm its commits.
   *
   * <p>A service file could supply a {@code hostaddr}, which takes precedence over {@code host}. An
   * explicit empty value prevents that (fe-connect.c, {@code parseServiceFile} and {@code
   * pqConnectOptions2}).
   */
  public ConnectionString withPrimary(HostPort primary) {
    Map<String, String> updatedValues = new LinkedHashMap<>(values);
    updatedValues.remove(HOST_ADDRESS);
    updatedValues.put(HOST, primary.host());
    updatedValues.put(PORT, Integer.toString(primary.port()));
    if (STANDBY_SESSION_ATTRS.contains(values.getOrDefault(TARGET_SESSION_ATTRS, ""))) {
      updatedValues.remove(TARGET_SESSION_ATTRS);
    }
    if (updatedValues.containsKey(SERVICE)) {
      updatedValues.put(HOST_ADDRESS, "");
      updatedValues.putIfAbsent(TARGET_SESSION_ATTRS, "any");
    }
    return new ConnectionString(updatedValues);
  }

  /**
   * Applies {@link #withPrimary} unless the text already includes the primary or cannot be parsed.
   */
  public static String pointingTo(String text, HostPort primary) {
    try {
      ConnectionString parsed = parse(text);
      return parsed.addresses().contains(primary) ? text : parsed.withPrimary(primary).format();
    } catch (IllegalArgumentException e) {
      return text;
    }
  }

  /** Returns a copy with the given {@code application_name}. */
  public ConnectionString withApplicationName(String applicationName) {
    Map<String, String> updatedValues = new LinkedHashMap<>(values);
    updatedValues.put("application_name", applicationName);
    return new ConnectionString(updatedValues);
  }

  /** Returns the keyword/value format. */
  public String format() {
    return values.entrySet().stream()
        .map(pair -> pair.getKey() + "='" + escape(pair.getValue()) + "'")
        .collect(Collectors.joining(" "));
  }

  private static String escape(String value) {
    return value.replace("\\", "\\\\").replace("'", "\\'");
  }

  @Override
  public String toString() {
    return "ConnectionString" + values.keySet();
  }

  private static IllegalArgumentException parseError(String reason, int position) {
    return new IllegalArgumentException(
        "the connection string cannot be read: %s at character %d".formatted(reason, position + 1));
  }

  /** Parses the keyword/value format. The last value of a keyword wins. */
  private static final class Pairs {
    private static final String WHITESPACE = " \t\n\u000b\f\r";

    private final String text;
    private int position;

    Pairs(String text) {
      this.text = text;
    }

    Map<String, String> read() {
      Map<String, String> values = new LinkedHashMap<>();
      skipWhitespace();
      while (position < text.length()) {
        String keyword = readKeyword();
        skipWhitespace();
        values.put(
            keyword,
            position < text.length() && text.charAt(position) == '\''
                ? readQuotedValue()
                : readUnquotedValue());
        skipWhitespace();
      }
      return values;
    }

    private String readKeyword() {
      int start = position;
      while (position < text.length() && text.charAt(position) != '=' && !isAtWhitespace()) {
        position++;
      }
      String keyword = text.substring(start, position);
      skipWhitespace();
      if (keyword.isEmpty() || position == text.length() || text.charAt(position) != '=') {
        throw parseError("no \"=\" after a keyword", start);
      }
      position++;
      return keyword;
    }

    /** Ends at the next blank; a quote within it is a character like any other. */
    private String readUnquotedValue() {
      StringBuilder value = new StringBuilder();
      while (position < text.length() && !isAtWhitespace()) {
        appendCharacter(value);
      }
      return value.toString();
    }

    private String readQuotedValue() {
      int start = position++;
      StringBuilder value = new StringBuilder();
      while (position < text.length() && text.charAt(position) != '\'') {
        appendCharacter(value);
      }
      if (position >= text.length()) {
        throw parseError("unterminated quoted value", start);
      }
      position++;
      return value.toString();
    }

    /** A backslash takes the next character as it is. */
    private void appendCharacter(StringBuilder value) {
      if (text.charAt(position) == '\\') {
        position++;
      }
      if (position < text.length()) {
        value.append(text.charAt(position++));
      }
    }

    private void skipWhitespace() {
      while (position < text.length() && isAtWhitespace()) {
        position++;
      }
    }

    private boolean isAtWhitespace() {
      return WHITESPACE.indexOf(text.charAt(position)) >= 0;
    }
  }

  /** Parses {@code postgresql://user:password@host:port,host:port/dbname?keyword=value&...}. */
  private static final class Uri {
    private final String text;
    private final Map<String, String> values = new LinkedHashMap<>();
    private int position;

    /**
     * @param position where the part after the scheme begins
     */
    Uri(String text, int position) {
      this.text = text;
      this.position = position;
    }

    Map<String, String> read() {
      readCredentials();
      readHosts();
      if (consume('/')) {
        put("dbname", readUntil("?"));
      }
      if (consume('?')) {
        while (position < text.length()) {
          readParameter();
        }
      }
      return values;
    }

    /** Credentials are present only if an {@code @} precedes the first slash. */
    private void readCredentials() {
      int end = position + lengthUntil("@/");
      if (end == text.length() || text.charAt(end) != '@') {
        return;
      }
      put("user", readUntil(":@"));
      if (consume(':')) {
        put("password", readUntil("@"));
      }
      position++;
    }

    private void readHosts() {
      List<String> hosts = new ArrayList<>();
      List<String> ports = new ArrayList<>();
      do {
        hosts.add(consume('[') ? readBracketedAddress() : readUntil(":/?,"));
        ports.add(consume(':') ? readUntil("/?,") : "");
      } while (consume(','));
      put(HOST, String.join(",", hosts));
      put(PORT, String.join(",", ports));
    }

    /** Reads a bracketed IPv6 address. */
    private String readBracketedAddress() {
      int start = position;
      String address = readUntil("]");
      if (address.isEmpty() || !consume(']')) {
        throw parseError("empty or unterminated IPv6 address", start - 1);
      }
      if (position < text.length() && ":/?,".indexOf(text.charAt(position)) < 0) {
        throw parseError("unexpected text after an IPv6 address", position);
      }
      return address;
    }

    private void readParameter() {
      int start = position;
      String keyword = percentDecode(readUntil("=&"), start);
      if (!consume('=')) {
        throw parseError("no \"=\" after a keyword", start);
      }
      start = position;
      String value = readUntil("&");
      if (value.indexOf('=') >= 0) {
        throw parseError("a second \"=\" in a parameter", start);
      }
      consume('&');
      // libpq accepts ssl=true for JDBC compatibility.
      boolean ssl = keyword.equals("ssl") && value.equals("true");
      values.put(ssl ? "sslmode" : keyword, ssl ? "require" : percentDecode(value, start));
    }

    private boolean consume(char expected) {
      boolean matches = position < text.length() && text.charAt(position) == expected;
      position += matches ? 1 : 0;
      return matches;
    }

    private String readUntil(String delimiters) {
      int start = position;
      position += lengthUntil(delimiters);
      return text.substring(start, position);
    }

    private int lengthUntil(String delimiters) {
      int end = position;
      while (end < text.length() && delimiters.indexOf(text.charAt(end)) < 0) {
        end++;
      }
      return end - position;
    }

    private void put(String keyword, String encoded) {
      if (!encoded.isEmpty()) {
        values.put(keyword, percentDecode(encoded, position - encoded.length()));
      }
    }

    /** Percent-decodes a value and strips surrounding whitespace, as libpq 18 does. */
    private static String percentDecode(String encoded, int start) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      String component = encoded.strip();
      for (int i = 0; i < component.length(); i++) {
        if (component.charAt(i) == '%') {
          bytes.write(decodeByte(component, i, start));
          i += 2;
        } else {
          int character = component.codePointAt(i);
          bytes.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
          i += Character.charCount(character) - 1;
        }
      }
      return bytes.toString(StandardCharsets.UTF_8);
    }

    private static int decodeByte(String component, int percentIndex, int start) {
      int high =
          percentIndex + 2 < component.length()
              ? Character.digit(component.charAt(percentIndex + 1), 16)
              : -1;
      int low = high < 0 ? -1 : Character.digit(component.charAt(percentIndex + 2), 16);
      if (low < 0 || high + low == 0) {
        throw parseError("invalid percent-encoding in the component", start);
      }
      return 16 * high + low;
    }
  }
}
