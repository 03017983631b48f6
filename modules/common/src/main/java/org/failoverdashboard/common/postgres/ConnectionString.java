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
  private static final String SESSION = "target_session_attrs";

  /** Values of {@code target_session_attrs} that reject a primary. */
  private static final Set<String> STANDBYS_ONLY = Set.of("standby", "read-only");

  /** The first character of a Unix socket directory or abstract socket name. */
  private static final Set<Character> SOCKET = Set.of('/', '@');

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
        int port = port(ports[Math.min(i, ports.length - 1)]);
        if (!hosts[i].isBlank() && !SOCKET.contains(hosts[i].charAt(0)) && port > 0) {
          addresses.add(new HostPort(hosts[i], port));
        }
      }
    }
    return List.copyOf(addresses);
  }

  /** Returns 0 for an invalid port. */
  private static int port(String text) {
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
    Map<String, String> changed = new LinkedHashMap<>(values);
    changed.remove(HOST_ADDRESS);
    changed.put(HOST, primary.host());
    changed.put(PORT, Integer.toString(primary.port()));
    if (STANDBYS_ONLY.contains(values.getOrDefault(SESSION, ""))) {
      changed.remove(SESSION);
    }
    if (changed.containsKey(SERVICE)) {
      changed.put(HOST_ADDRESS, "");
      changed.putIfAbsent(SESSION, "any");
    }
    return new ConnectionString(changed);
  }

  /**
   * Applies {@link #withPrimary} unless the text already includes the primary or cannot be parsed.
   */
  public static String pointingTo(String text, HostPort primary) {
    try {
      ConnectionString read = parse(text);
      return read.addresses().contains(primary) ? text : read.withPrimary(primary).format();
    } catch (IllegalArgumentException unreadable) {
      return text;
    }
  }

  /** Returns a copy with the given {@code application_name}. */
  public ConnectionString withApplicationName(String applicationName) {
    Map<String, String> changed = new LinkedHashMap<>(values);
    changed.put("application_name", applicationName);
    return new ConnectionString(changed);
  }

  /** Returns the keyword/value format. */
  public String format() {
    return values.entrySet().stream()
        .map(pair -> pair.getKey() + "='" + escaped(pair.getValue()) + "'")
        .collect(Collectors.joining(" "));
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("'", "\\'");
  }

  @Override
  public String toString() {
    return "ConnectionString" + values.keySet();
  }

  private static IllegalArgumentException unreadable(String why, int at) {
    return new IllegalArgumentException(
        "the connection string cannot be read: %s at character %d".formatted(why, at + 1));
  }

  /** Parses the keyword/value format. The last value of a keyword wins. */
  private static final class Pairs {
    private static final String BLANKS = " \t\n\u000b\f\r";

    private final String text;
    private int at;

    Pairs(String text) {
      this.text = text;
    }

    Map<String, String> read() {
      Map<String, String> values = new LinkedHashMap<>();
      skipBlanks();
      while (at < text.length()) {
        String keyword = keyword();
        skipBlanks();
        values.put(keyword, at < text.length() && text.charAt(at) == '\'' ? quoted() : plain());
        skipBlanks();
      }
      return values;
    }

    private String keyword() {
      int begin = at;
      while (at < text.length() && text.charAt(at) != '=' && !blank()) {
        at++;
      }
      String keyword = text.substring(begin, at);
      skipBlanks();
      if (keyword.isEmpty() || at == text.length() || text.charAt(at) != '=') {
        throw unreadable("no \"=\" after a keyword", begin);
      }
      at++;
      return keyword;
    }

    /** Ends at the next blank; a quote within it is a character like any other. */
    private String plain() {
      StringBuilder value = new StringBuilder();
      while (at < text.length() && !blank()) {
        append(value);
      }
      return value.toString();
    }

    private String quoted() {
      int begin = at++;
      StringBuilder value = new StringBuilder();
      while (at < text.length() && text.charAt(at) != '\'') {
        append(value);
      }
      if (at >= text.length()) {
        throw unreadable("unterminated quoted value", begin);
      }
      at++;
      return value.toString();
    }

    /** A backslash takes the next character as it is. */
    private void append(StringBuilder value) {
      if (text.charAt(at) == '\\') {
        at++;
      }
      if (at < text.length()) {
        value.append(text.charAt(at++));
      }
    }

    private void skipBlanks() {
      while (at < text.length() && blank()) {
        at++;
      }
    }

    private boolean blank() {
      return BLANKS.indexOf(text.charAt(at)) >= 0;
    }
  }

  /** Parses {@code postgresql://user:password@host:port,host:port/dbname?keyword=value&...}. */
  private static final class Uri {
    private final String text;
    private final Map<String, String> values = new LinkedHashMap<>();
    private int at;

    /**
     * @param at where the part after the scheme begins
     */
    Uri(String text, int at) {
      this.text = text;
      this.at = at;
    }

    Map<String, String> read() {
      user();
      hosts();
      if (next('/')) {
        put("dbname", until("?"));
      }
      if (next('?')) {
        while (at < text.length()) {
          parameter();
        }
      }
      return values;
    }

    /** Credentials are present only if an {@code @} precedes the first slash. */
    private void user() {
      int end = at + length("@/");
      if (end == text.length() || text.charAt(end) != '@') {
        return;
      }
      put("user", until(":@"));
      if (next(':')) {
        put("password", until("@"));
      }
      at++;
    }

    private void hosts() {
      List<String> hosts = new ArrayList<>();
      List<String> ports = new ArrayList<>();
      do {
        hosts.add(next('[') ? bracketed() : until(":/?,"));
        ports.add(next(':') ? until("/?,") : "");
      } while (next(','));
      put(HOST, String.join(",", hosts));
      put(PORT, String.join(",", ports));
    }

    /** Reads a bracketed IPv6 address. */
    private String bracketed() {
      int begin = at;
      String address = until("]");
      if (address.isEmpty() || !next(']')) {
        throw unreadable("empty or unterminated IPv6 address", begin - 1);
      }
      if (at < text.length() && ":/?,".indexOf(text.charAt(at)) < 0) {
        throw unreadable("unexpected text after an IPv6 address", at);
      }
      return address;
    }

    private void parameter() {
      int begin = at;
      String keyword = decoded(until("=&"), begin);
      if (!next('=')) {
        throw unreadable("no \"=\" after a keyword", begin);
      }
      begin = at;
      String value = until("&");
      if (value.indexOf('=') >= 0) {
        throw unreadable("a second \"=\" in a parameter", begin);
      }
      next('&');
      // libpq accepts ssl=true for JDBC compatibility.
      boolean ssl = keyword.equals("ssl") && value.equals("true");
      values.put(ssl ? "sslmode" : keyword, ssl ? "require" : decoded(value, begin));
    }

    private boolean next(char expected) {
      boolean there = at < text.length() && text.charAt(at) == expected;
      at += there ? 1 : 0;
      return there;
    }

    private String until(String ends) {
      int begin = at;
      at += length(ends);
      return text.substring(begin, at);
    }

    private int length(String ends) {
      int end = at;
      while (end < text.length() && ends.indexOf(text.charAt(end)) < 0) {
        end++;
      }
      return end - at;
    }

    private void put(String keyword, String encoded) {
      if (!encoded.isEmpty()) {
        values.put(keyword, decoded(encoded, at - encoded.length()));
      }
    }

    /** Percent-decodes a value and strips surrounding whitespace, as libpq 18 does. */
    private static String decoded(String encoded, int begin) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      String part = encoded.strip();
      for (int i = 0; i < part.length(); i++) {
        if (part.charAt(i) == '%') {
          bytes.write(code(part, i, begin));
          i += 2;
        } else {
          int character = part.codePointAt(i);
          bytes.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
          i += Character.charCount(character) - 1;
        }
      }
      return bytes.toString(StandardCharsets.UTF_8);
    }

    private static int code(String part, int percent, int begin) {
      int high = percent + 2 < part.length() ? Character.digit(part.charAt(percent + 1), 16) : -1;
      int low = high < 0 ? -1 : Character.digit(part.charAt(percent + 2), 16);
      if (low < 0 || high + low == 0) {
        throw unreadable("invalid percent-encoding in the component", begin);
      }
      return 16 * high + low;
    }
  }
}
