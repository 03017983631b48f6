package org.failoverdashboard.regions.api.inventory;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the Patroni of a cluster takes orders: the same port on each of its own nodes, and nowhere
 * else, so that nobody has the program ask at other doors by it.
 *
 * @param tls whether it is asked over TLS
 * @param user null where it wants nobody to sign in
 * @param password null where there is none; where it is declared, also while the stored one stays
 * @param trusted the hosts that the cluster had when its password was given: it is sent to no
 *     other, or whoever may declare a node could have it; empty where it is declared
 */
public record PatroniApi(
    boolean tls, int port, @Nullable String user, @Nullable String password, List<String> trusted) {
  /** Stands for the host of each node. */
  private static final String HOST = "{host}";

  public static final String FORM =
      "must be like https://{host}:8008, where {host} stands for the host of each node; with a"
          + " user https://user:password@{host}:8008";

  private static final int LARGEST_PORT = 65_535;

  /** What stands before the host needs no escapes: it ends where that word begins. */
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(https?)://(?:([^:@/\\p{Cntrl}]{1,100})(?::(\\P{Cntrl}{1,1000}))?@)?\\{host}:(\\d{2,5})/?");

  public PatroniApi {
    trusted = List.copyOf(trusted);
  }

  public PatroniApi(boolean tls, int port, @Nullable String user, @Nullable String password) {
    this(tls, port, user, password, List.of());
  }

  /** Empty when it has not that form. */
  public static Optional<PatroniApi> parse(String text) {
    Matcher address = ADDRESS.matcher(text.strip());
    if (!address.matches() || Integer.parseInt(address.group(4)) > LARGEST_PORT) {
      return Optional.empty();
    }
    return Optional.of(
        new PatroniApi(
            address.group(1).equals("https"),
            Integer.parseInt(address.group(4)),
            address.group(2),
            address.group(3)));
  }

  /** A copy with another password. */
  public PatroniApi with(@Nullable String other) {
    return new PatroniApi(tls, port, user, other);
  }

  /** What is to be kept secret of it, for a cluster with these hosts. */
  public static String secret(List<String> hosts, String password) {
    return String.join(" ", hosts) + "\n" + password;
  }

  /** A copy with the hosts and the password out of what {@link #secret} made. */
  public PatroniApi opened(String secret) {
    int end = secret.indexOf('\n');
    List<String> hosts = List.of(secret.substring(0, end).split(" "));
    return new PatroniApi(tls, port, user, secret.substring(end + 1), hosts);
  }

  /** Whether it may be ordered there. */
  public boolean trusts(Node node) {
    return user == null || trusted.contains(node.address().host());
  }

  /** As people see it, without the password. */
  public String shown() {
    return at((user == null ? "" : user + "@") + HOST);
  }

  /** On that node. */
  public URI of(Node node, String path) {
    return of(node.address().host(), path);
  }

  private URI of(String host, String path) {
    return URI.create(at(host.contains(":") ? "[" + host + "]" : host) + path);
  }

  /**
   * Whether it can be asked on that host. The name of one that has an underscore, or ends in a
   * number, is none to {@link URI}, and no request can be made to it.
   */
  public boolean reaches(String host) {
    return of(host, "").getHost() != null;
  }

  private String at(String host) {
    return (tls ? "https://" : "http://") + host + ":" + port;
  }

  @Override
  public String toString() {
    return shown();
  }
}
