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
    URI uri = parseUri(text);
    String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
    boolean tls = scheme.equals("rediss") || "true".equals(queryParameter(uri, "tls"));
    return switch (scheme) {
      case "redis", "rediss" -> fromUri(Topology.SINGLE, tls, uri);
      case "sentinel" -> fromUri(Topology.SENTINEL, tls, uri);
      case "cluster" -> fromUri(Topology.CLUSTER, tls, uri);
      default -> throw invalidUrl("must start with redis://, rediss://, sentinel:// or cluster://");
    };
  }

  /** Returns the server addresses in Redisson's format. */
  List<String> addresses() {
    String schemePrefix = tls ? "rediss://" : "redis://";
    return servers.stream().map(server -> schemePrefix + server).toList();
  }

  @Override
  public String toString() {
    return topology + " at " + servers;
  }

  private static RedisUrl fromUri(Topology topology, boolean tls, URI uri) {
    String authority = uri.getRawAuthority();
    if (authority == null) {
      throw invalidUrl("has no host");
    }
    int atIndex = authority.lastIndexOf('@');
    if (atIndex < 0 && uri.toString().contains("@")) {
      throw invalidUrl("has a /, ? or # in its password: write %2F, %3F and %23 for them");
    }
    String[] userInfo = atIndex < 0 ? new String[0] : authority.substring(0, atIndex).split(":", 2);
    int defaultPort = topology == Topology.SENTINEL ? DEFAULT_SENTINEL_PORT : DEFAULT_PORT;
    List<HostPort> servers =
        Arrays.stream(authority.substring(atIndex + 1).split(",", -1))
            .map(server -> parseServer(server, defaultPort))
            .toList();
    if (topology == Topology.SINGLE && servers.size() > 1) {
      throw invalidUrl("lists several servers, which requires sentinel:// or cluster://");
    }
    return new RedisUrl(
        topology,
        tls,
        userInfo.length < 2 ? null : urlDecode(userInfo[0]),
        userInfo.length == 0 ? null : urlDecode(userInfo[userInfo.length - 1]),
        servers,
        topology == Topology.SENTINEL ? 0 : parseDatabase(topology, uri),
        topology == Topology.SENTINEL ? parseMasterName(uri) : null,
        queryParameter(uri, "sentinel_user"),
        queryParameter(uri, "sentinel_password"));
  }

  private static @Nullable String queryParameter(URI uri, String name) {
    String query = uri.getRawQuery() == null ? "" : uri.getRawQuery();
    for (String pair : query.split("&", -1)) {
      if (pair.startsWith(name + "=")) {
        return urlDecode(pair.substring(name.length() + 1));
      }
    }
    return null;
  }

  private static HostPort parseServer(String text, int defaultPort) {
    int colon = text.lastIndexOf(':');
    boolean hasPort = colon > text.lastIndexOf(']');
    try {
      return hasPort
          ? new HostPort(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)))
          : new HostPort(text, defaultPort);
    } catch (IllegalArgumentException invalidAddress) {
      // Do not quote the text: it may be a password whose @ is missing.
      throw invalidUrl("has a server address that is not host:port");
    }
  }

  private static int parseDatabase(Topology topology, URI uri) {
    String path = uri.getPath() == null ? "" : uri.getPath().replaceFirst("^/", "");
    if (path.isEmpty() || path.equals("0")) {
      return 0;
    }
    if (topology == Topology.CLUSTER || !path.matches("\\d{1,6}")) {
      throw invalidUrl(
          topology == Topology.CLUSTER
              ? "selects a database, but Redis Cluster supports only database 0"
              : "has an invalid database number after the host");
    }
    return Integer.parseInt(path);
  }

  private static String parseMasterName(URI uri) {
    String path = uri.getPath() == null ? "" : uri.getPath();
    if (path.length() < 2) {
      throw invalidUrl("lacks the master's name: sentinel://host:26379/NAME");
    }
    return path.substring(1);
  }

  /** Decodes like redis-cli: a plus sign is not a space. */
  private static @Nullable String urlDecode(String text) {
    return text.isEmpty()
        ? null
        : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static URI parseUri(String text) {
    try {
      return new URI(text.strip());
    } catch (URISyntaxException syntaxError) {
      throw invalidUrl(
          "is not a valid URL: character "
              + (syntaxError.getIndex() + 1)
              + " must be percent-encoded");
    }
  }

  private static IllegalArgumentException invalidUrl(String problem) {
    return new IllegalArgumentException(
        "FAILOVER_REDIS_URL "
            + problem
            + "; it should look like redis://:password@host:6379,"
            + " sentinel://host:26379,host:26379/master or cluster://host:6379,host:6379");
  }
}
