package org.failoverdashboard.regions.api.inventory;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The connection settings for a cluster's Patroni REST API. Requests go only to one port on the
 * cluster's own nodes, which prevents request forgery.
 *
 * @param tls whether to use HTTPS
 * @param user null if no authentication is required
 * @param password null if there is none or, in a request, to keep the stored one
 * @param trusted the cluster's hosts when the password was set; empty in a request. The password is
 *     sent only to these, so that adding a node cannot reveal it
 */
public record PatroniApi(
    boolean tls, int port, @Nullable String user, @Nullable String password, List<String> trusted) {
  /** The placeholder for each node's host. */
  private static final String HOST_PLACEHOLDER = "{host}";

  public static final String FORMAT_MESSAGE =
      "must have the form https://{host}:8008 or https://user:password@{host}:8008,"
          + " where {host} is a literal placeholder for each node's host";

  private static final int MAX_PORT = 65_535;

  /** The credentials need no escaping, because the placeholder marks their end. */
  private static final Pattern URL_PATTERN =
      Pattern.compile(
          "(https?)://(?:([^:@/\\p{Cntrl}]{1,100})(?::(\\P{Cntrl}{1,1000}))?@)?\\{host}:(\\d{2,5})/?");

  public PatroniApi {
    trusted = List.copyOf(trusted);
  }

  public PatroniApi(boolean tls, int port, @Nullable String user, @Nullable String password) {
    this(tls, port, user, password, List.of());
  }

  /** Parses an address, or returns empty if it is malformed. */
  public static Optional<PatroniApi> parse(String text) {
    Matcher urlMatcher = URL_PATTERN.matcher(text.strip());
    if (!urlMatcher.matches() || Integer.parseInt(urlMatcher.group(4)) > MAX_PORT) {
      return Optional.empty();
    }
    return Optional.of(
        new PatroniApi(
            urlMatcher.group(1).equals("https"),
            Integer.parseInt(urlMatcher.group(4)),
            urlMatcher.group(2),
            urlMatcher.group(3)));
  }

  /** A copy with another password. */
  public PatroniApi with(@Nullable String other) {
    return new PatroniApi(tls, port, user, other);
  }

  /** Combines the trusted hosts and the password into the value to encrypt. */
  public static String secret(List<String> hosts, String password) {
    return String.join(" ", hosts) + "\n" + password;
  }

  /** Returns a copy with the hosts and password from a {@link #secret} value. */
  public PatroniApi withSecret(String secret) {
    int newlineIndex = secret.indexOf('\n');
    List<String> hosts = List.of(secret.substring(0, newlineIndex).split(" "));
    return new PatroniApi(tls, port, user, secret.substring(newlineIndex + 1), hosts);
  }

  /** Whether authenticated requests may be sent to this node. */
  public boolean trusts(Node node) {
    return user == null || trusted.contains(node.address().host());
  }

  /** Returns the address without the password. */
  public String displayAddress() {
    return baseUrl((user == null ? "" : user + "@") + HOST_PLACEHOLDER);
  }

  /** Returns the URL of a path on a node. */
  public URI of(Node node, String path) {
    return uriFor(node.address().host(), path);
  }

  private URI uriFor(String host, String path) {
    return URI.create(baseUrl(host.contains(":") ? "[" + host + "]" : host) + path);
  }

  /**
   * Whether the host is valid in a URL. {@link URI} rejects names that contain an underscore or end
   * in a numeric label.
   */
  public boolean isValidHost(String host) {
    return uriFor(host, "").getHost() != null;
  }

  private String baseUrl(String host) {
    return (tls ? "https://" : "http://") + host + ":" + port;
  }

  @Override
  public String toString() {
    return displayAddress();
  }
}
