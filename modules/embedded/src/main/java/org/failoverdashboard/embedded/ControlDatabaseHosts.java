package org.failoverdashboard.embedded;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.settings.Setting;
import org.postgresql.ds.PGSimpleDataSource;

/** The servers of {@code FAILOVER_DB_HOST}: one host, or a list that includes the primary. */
public record ControlDatabaseHosts(List<HostPort> servers) {
  public static final String FORMAT_HINT =
      "a host, or a list such as db1,db2:5433,[2001:db8::3]:5432";

  private static final Pattern SERVER_PATTERN =
      Pattern.compile("(\\[[\\w:.%]+]|[\\w.-]+)(?::(\\d{1,5}))?");
  private static final Pattern BARE_IPV6 = Pattern.compile("(\\p{XDigit}{0,4}:){2}[\\w:.%]*");

  /**
   * A login with TLS takes about eight round trips, and the primary may be on another continent.
   */
  private static final String MULTI_HOST_LOGIN_TIMEOUT = "4s";

  /**
   * @param defaultPort for hosts without a port
   * @return empty if the text does not have the {@link #FORMAT_HINT}
   */
  public static Optional<ControlDatabaseHosts> parse(String text, int defaultPort) {
    List<HostPort> servers = new ArrayList<>();
    for (String rawEntry : text.split(",", -1)) {
      String entry = rawEntry.strip();
      Matcher server =
          SERVER_PATTERN.matcher(BARE_IPV6.matcher(entry).matches() ? "[" + entry + "]" : entry);
      if (!server.matches()) {
        return Optional.empty();
      }
      int port = server.group(2) == null ? defaultPort : Integer.parseInt(server.group(2));
      if (port < 1 || port > 65_535) {
        return Optional.empty();
      }
      servers.add(new HostPort(server.group(1), port));
    }
    return Optional.of(new ControlDatabaseHosts(List.copyOf(servers)));
  }

  static ControlDatabaseHosts fromSettings(String hosts, String port) {
    if (!port.strip().matches("\\d{1,5}")) {
      throw new EmbeddedServerException("FAILOVER_DB_PORT is not a port: " + port);
    }
    return parse(hosts, Integer.parseInt(port.strip()))
        .orElseThrow(() ->
            new EmbeddedServerException(
                "FAILOVER_DB_HOST must be " + FORMAT_HINT + ", but is: " + hosts));
  }

  void configure(PGSimpleDataSource source) {
    source.setServerNames(servers.stream().map(HostPort::host).toArray(String[]::new));
    source.setPortNumbers(servers.stream().mapToInt(HostPort::port).toArray());
    source.setTargetServerType(targetServerType());
  }

  /**
   * Returns the variables for {@code control-database.xml}; none for a plain host name. Liberty
   * passes one server name and one port, which the driver joins into its URL. The name is therefore
   * the whole list without its last port.
   */
  static Map<String, String> libertyVariables(Map<String, String> settings) {
    String text = settings.getOrDefault("FAILOVER_DB_HOST", "");
    if (!text.contains(",") && !text.contains(":")) {
      return Map.of();
    }
    ControlDatabaseHosts hosts =
        fromSettings(text, Setting.DB_PORT.text(settings.get("FAILOVER_DB_PORT")).orElseThrow());
    String list = hosts.servers.stream().map(HostPort::toString).collect(Collectors.joining(","));
    return Map.of(
        "CONTROL_DB_SERVERS", list.substring(0, list.lastIndexOf(':')),
        "CONTROL_DB_LAST_PORT", Integer.toString(hosts.servers.getLast().port()),
        "CONTROL_DB_SERVER_TYPE", hosts.targetServerType(),
        "CONTROL_DB_LOGIN_TIMEOUT", hosts.servers.size() > 1 ? MULTI_HOST_LOGIN_TIMEOUT : "2s");
  }

  /** A single server stays readable while it is read-only. */
  private String targetServerType() {
    return servers.size() > 1 ? "primary" : "any";
  }
}
