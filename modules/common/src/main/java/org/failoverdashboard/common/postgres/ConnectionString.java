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
  private static final String HOST_KEYWORD = "host";
  private static final String HOSTADDR_KEYWORD = "hostaddr";
  private static final String PORT_KEYWORD = "port";
  private static final String SERVICE_KEYWORD = "service";
  private static final String TARGET_SESSION_ATTRS = "target_session_attrs";

  /** Values of {@code target_session_attrs} that reject a primary. */
  private static final Set<String> STANDBY_SESSION_ATTRS = Set.of("standby", "read-only");

  /** The first character of a Unix socket directory or abstract socket name. */
  private static final Set<Character> SOCKET_PREFIXES = Set.of('/', '@');

  private final Map<String, String> valuesByKeyword;

  private ConnectionString(Map<String, String> valuesByKeyword) {
    this.valuesByKeyword = valuesByKeyword;
  }

  /**
   * @throws IllegalArgumentException when libpq could not read it either
   */
  public static ConnectionString parse(String text) {
    for (String uriPrefix : List.of("postgresql://", "postgres://")) {
      if (text.startsWith(uriPrefix)) {
        return new ConnectionString(new Uri(text, uriPrefix.length()).read());
      }
    }
    return new ConnectionString(new Pairs(text).read());
  }

  public Optional<String> value(String keyword) {
    return Optional.ofNullable(valuesByKeyword.get(keyword)).filter(value -> !value.isEmpty());
  }

  /** Whether it contains the password of a role or of a client key. */
  public boolean hasPassword() {
    return value("password").isPresent() || value("sslpassword").isPresent();
  }

  /** Like {@link #hasPassword}, and true for a text that cannot be parsed. */
  public static boolean mayHavePassword(String text) {
    try {
      return parse(text).hasPassword();
    } catch (IllegalArgumentException _) {
      return true;
    }
  }

  /**
   * Whether libpq verifies the host name. {@code sslrootcert=system} implies this (PostgreSQL
   * manual, 32.1.2).
   */
  public boolean checksHost() {
    return value("sslmode").filter("verify-full"::equals).isPresent()
        || value("sslrootcert").filter("system"::equals).isPresent();
  }

  /**
   * Whether libpq verifies the certificate. With a root certificate, {@code require} does so too.
   */
  public boolean checksCertificate() {
    String mode = value("sslmode").orElse("");
    return checksHost()
        || mode.equals("verify-ca")
        || (mode.equals("require") && value("sslrootcert").isPresent());
  }

  /** Returns the {@code host} and then the {@code hostaddr} entries, without Unix sockets. */
  public List<HostPort> addresses() {
    List<HostPort> addresses = new ArrayList<>();
    String[] ports = valuesByKeyword.getOrDefault(PORT_KEYWORD, "").split(",", -1);
    for (String keyword : List.of(HOST_KEYWORD, HOSTADDR_KEYWORD)) {
      String[] hosts = valuesByKeyword.getOrDefault(keyword, "").split(",", -1);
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
    Map<String, String> updatedValues = new LinkedHashMap<>(valuesByKeyword);
    updatedValues.remove(HOSTADDR_KEYWORD);
    updatedValues.put(HOST_KEYWORD, primary.host());
    updatedValues.put(PORT_KEYWORD, Integer.toString(primary.port()));
    if (STANDBY_SESSION_ATTRS.contains(valuesByKeyword.getOrDefault(TARGET_SESSION_ATTRS, ""))) {
      updatedValues.remove(TARGET_SESSION_ATTRS);
    }
    if (updatedValues.containsKey(SERVICE_KEYWORD)) {
      updatedValues.put(HOSTADDR_KEYWORD, "");
      updatedValues.putIfAbsent(TARGET_SESSION_ATTRS, "any");
    }
    return new ConnectionString(updatedValues);
  }

  /** Like {@link #withPrimary}, for a server that is still in recovery. */
  public ConnectionString withStandby(HostPort standby) {
    Map<String, String> updatedValues = withPrimary(standby).valuesByKeyword;
    updatedValues.replace(TARGET_SESSION_ATTRS, "read-write", "any");
    updatedValues.replace(TARGET_SESSION_ATTRS, "primary", "any");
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
    Map<String, String> updatedValues = new LinkedHashMap<>(valuesByKeyword);
    updatedValues.put("application_name", applicationName);
    return new ConnectionString(updatedValues);
  }

  /** Returns a copy that takes its password from the given file. */
  public ConnectionString withPasswordFile(String file) {
    Map<String, String> updatedValues = new LinkedHashMap<>(valuesByKeyword);
    updatedValues.remove("password");
    updatedValues.put("passfile", file);
    return new ConnectionString(updatedValues);
  }

  /** Returns the keyword/value format. */
  public String format() {
    return valuesByKeyword.entrySet().stream()
        .map(pair -> pair.getKey() + "='" + escape(pair.getValue()) + "'")
        .collect(Collectors.joining(" "));
  }

  /** Returns a connection service file (PostgreSQL manual, 32.17) with these values replaced. */
  public String formatAsService(String service, Map<String, String> replacements) {
    Map<String, String> values = new LinkedHashMap<>(valuesByKeyword);
    values.putAll(replacements);
    return values.entrySet().stream()
        .map(pair -> pair.getKey() + "=" + pair.getValue())
        .collect(Collectors.joining("\n", "[" + service + "]\n", ""));
  }

  private static String escape(String value) {
    return value.replace("\\", "\\\\").replace("'", "\\'");
  }

  @Override
  public String toString() {
    return "ConnectionString" + valuesByKeyword.keySet();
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
      Map<String, String> valuesByKeyword = new LinkedHashMap<>();
      skipWhitespace();
      while (position < text.length()) {
        String keyword = readKeyword();
        skipWhitespace();
        valuesByKeyword.put(
            keyword,
            position < text.length() && text.charAt(position) == '\''
                ? readQuotedValue()
                : readUnquotedValue());
        skipWhitespace();
      }
      return valuesByKeyword;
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
    private final Map<String, String> valuesByKeyword = new LinkedHashMap<>();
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
        putDecoded("dbname", readUntil("?"));
      }
      if (consume('?')) {
        while (position < text.length()) {
          readParameter();
        }
      }
      return valuesByKeyword;
    }

    /** Credentials are present only if an {@code @} precedes the first slash. */
    private void readCredentials() {
      int credentialsEnd = position + lengthUntil("@/");
      if (credentialsEnd == text.length() || text.charAt(credentialsEnd) != '@') {
        return;
      }
      putDecoded("user", readUntil(":@"));
      if (consume(':')) {
        putDecoded("password", readUntil("@"));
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
      putDecoded(HOST_KEYWORD, String.join(",", hosts));
      putDecoded(PORT_KEYWORD, String.join(",", ports));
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
      valuesByKeyword.put(ssl ? "sslmode" : keyword, ssl ? "require" : percentDecode(value, start));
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

    private void putDecoded(String keyword, String encoded) {
      if (!encoded.isEmpty()) {
        valuesByKeyword.put(keyword, percentDecode(encoded, position - encoded.length()));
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
          int codePoint = component.codePointAt(i);
          bytes.writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
          i += Character.charCount(codePoint) - 1;
        }
      }
      return bytes.toString(StandardCharsets.UTF_8);
    }

    private static int decodeByte(String component, int percentIndex, int start) {
      int highNibble =
          percentIndex + 2 < component.length()
              ? Character.digit(component.charAt(percentIndex + 1), 16)
              : -1;
      int lowNibble = highNibble < 0 ? -1 : Character.digit(component.charAt(percentIndex + 2), 16);
      if (lowNibble < 0 || highNibble + lowNibble == 0) {
        throw parseError("invalid percent-encoding in the component", start);
      }
      return 16 * highNibble + lowNibble;
    }
  }
}
