package org.failoverdashboard.monitoring.internal.redis;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.failoverdashboard.common.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * A parsed Redis connection URL, in one of these forms:
 *
 * <pre>
 * redis://[[user]:password@]host[:port][/database]          one server; rediss:// with TLS
 * sentinel://[[user]:password@]host[:port],.../master-name   behind Sentinels
 * cluster://[[user]:password@]host[:port],...                Redis Cluster
 * </pre>
 *
 * <p>{@code ?tls=true} enables TLS with Sentinel and Cluster. An IPv6 address in brackets is
 * allowed only for a single server; in a list use host names.
 *
 * @param user null for Redis's default user
 * @param password for the Redis servers; null if there is none
 * @param database the database number; always 0 with Sentinel and Cluster
 * @param master the Sentinel master name; null without Sentinels
 * @param sentinelUser the {@code sentinel_user} parameter; null to use {@code user}
 * @param sentinelPassword the {@code sentinel_password} parameter; if it is null, Sentinels that
 *     require a password receive {@code password}
 */
record RedisUrl(
    Topology topology,
    boolean tls,
    @Nullable String user,
    @Nullable String password,
    List<HostPort> servers,
    int database,
    @Nullable String master,
    @Nullable String sentinelUser,
    @Nullable String sentinelPassword) {
  private static final int DEFAULT_PORT = 6379;
  private static final int DEFAULT_SENTINEL_PORT = 26379;

  enum Topology {
    SINGLE,
    SENTINEL,
    CLUSTER
  }

  /**
   * @throws IllegalArgumentException with a message for the administrator that omits the password
   */
  static RedisUrl parse(String text) {
    URI uri = uri(text);
    String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
    boolean tls = scheme.equals("rediss") || "true".equals(parameter(uri, "tls"));
    return switch (scheme) {
      case "redis", "rediss" -> of(Topology.SINGLE, tls, uri);
      case "sentinel" -> of(Topology.SENTINEL, tls, uri);
      case "cluster" -> of(Topology.CLUSTER, tls, uri);
      default -> throw wrong("must start with redis://, rediss://, sentinel:// or cluster://");
    };
  }

  /** Returns the server addresses in Redisson's format. */
  List<String> addresses() {
    String scheme = tls ? "rediss://" : "redis://";
    return servers.stream().map(server -> scheme + server).toList();
  }

  @Override
  public String toString() {
    return topology + " at " + servers;
  }

  private static RedisUrl of(Topology topology, boolean tls, URI uri) {
    String authority = uri.getRawAuthority();
    if (authority == null) {
      throw wrong("has no host");
    }
    int at = authority.lastIndexOf('@');
    if (at < 0 && uri.toString().contains("@")) {
      throw wrong("has a /, ? or # in its password: write %2F, %3F and %23 for them");
    }
    String[] signIn = at < 0 ? new String[0] : authority.substring(0, at).split(":", 2);
    int port = topology == Topology.SENTINEL ? DEFAULT_SENTINEL_PORT : DEFAULT_PORT;
    List<HostPort> servers =
        Arrays.stream(authority.substring(at + 1).split(",", -1))
            .map(server -> server(server, port))
            .toList();
    if (topology == Topology.SINGLE && servers.size() > 1) {
      throw wrong("lists several servers, which requires sentinel:// or cluster://");
    }
    return new RedisUrl(
        topology,
        tls,
        signIn.length < 2 ? null : decoded(signIn[0]),
        signIn.length == 0 ? null : decoded(signIn[signIn.length - 1]),
        servers,
        topology == Topology.SENTINEL ? 0 : database(topology, uri),
        topology == Topology.SENTINEL ? master(uri) : null,
        parameter(uri, "sentinel_user"),
        parameter(uri, "sentinel_password"));
  }

  private static @Nullable String parameter(URI uri, String name) {
    String query = uri.getRawQuery() == null ? "" : uri.getRawQuery();
    for (String pair : query.split("&", -1)) {
      if (pair.startsWith(name + "=")) {
        return decoded(pair.substring(name.length() + 1));
      }
    }
    return null;
  }

  private static HostPort server(String text, int defaultPort) {
    int colon = text.lastIndexOf(':');
    boolean hasPort = colon > text.lastIndexOf(']');
    try {
      return hasPort
          ? new HostPort(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)))
          : new HostPort(text, defaultPort);
    } catch (IllegalArgumentException notAnAddress) {
      // Do not quote the text: it may be a password whose @ is missing.
      throw wrong("has a server address that is not host:port");
    }
  }

  private static int database(Topology topology, URI uri) {
    String path = uri.getPath() == null ? "" : uri.getPath().replaceFirst("^/", "");
    if (path.isEmpty() || path.equals("0")) {
      return 0;
    }
    if (topology == Topology.CLUSTER || !path.matches("\\d{1,6}")) {
      throw wrong(
          topology == Topology.CLUSTER
              ? "selects a database, but Redis Cluster supports only database 0"
              : "has an invalid database number after the host");
    }
    return Integer.parseInt(path);
  }

  private static String master(URI uri) {
    String path = uri.getPath() == null ? "" : uri.getPath();
    if (path.length() < 2) {
      throw wrong("lacks the master's name: sentinel://host:26379/NAME");
    }
    return path.substring(1);
  }

  /** Decodes like redis-cli: a plus sign is not a space. */
  private static @Nullable String decoded(String text) {
    return text.isEmpty()
        ? null
        : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static URI uri(String text) {
    try {
      return new URI(text.strip());
    } catch (URISyntaxException malformed) {
      throw wrong(
          "is not a valid URL: character "
              + (malformed.getIndex() + 1)
              + " must be percent-encoded");
    }
  }

  private static IllegalArgumentException wrong(String what) {
    return new IllegalArgumentException(
        "FAILOVER_REDIS_URL "
            + what
            + "; it should look like redis://:password@host:6379,"
            + " sentinel://host:26379,host:26379/master or cluster://host:6379,host:6379");
  }
}
