package org.failoverdashboard.core.api;

import java.util.HexFormat;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * A load balancer, application or replication consumer that uses a cluster. A text that does not
 * apply is empty.
 *
 * @param database empty for physical replication
 * @param address the client's IP address, as the server or the instance sees it
 * @param applicationName that of a consumer
 */
public record Dependent(
    DependentKind kind,
    String user,
    String database,
    String address,
    Transport transport,
    String slot,
    String applicationName) {

  /** The ways of using a cluster. */
  public enum DependentKind {
    LOAD_BALANCER,
    APPLICATION,
    WAL_CONSUMER,
    LOGICAL_CONSUMER
  }

  /** The connection types that pg_hba.conf distinguishes. */
  public enum Transport {
    PLAIN,
    TLS,
    GSSAPI,
    /** From the server's own host, which says nothing about a connection to another node. */
    LOCAL
  }

  public static Dependent loadBalancer(String address) {
    return new Dependent(DependentKind.LOAD_BALANCER, "", "", address, Transport.PLAIN, "", "");
  }

  /**
   * Returns an id that is the same in every cluster. A slot identifies its consumer at any address.
   */
  public String id() {
    String identity =
        slot.isEmpty() ? String.join("\0", user, database, address, applicationName) : slot;
    return HexFormat.of().formatHex(Sha256.of(kind + "\0" + identity), 0, 6);
  }

  /** Returns what the connections of one application or consumer have in common. */
  public String name() {
    String consumer = slot.isEmpty() ? applicationName : "of slot " + slot;
    return switch (kind) {
      case LOAD_BALANCER -> "load balancer " + address;
      case APPLICATION -> "user %s on database %s".formatted(user, database);
      case WAL_CONSUMER -> "WAL consumer " + consumer;
      case LOGICAL_CONSUMER -> "logical consumer " + consumer;
    };
  }

  /** Returns a phrase for use in a sentence. */
  public String describe() {
    return kind == DependentKind.LOAD_BALANCER
        ? name()
        : name() + " from " + (address.isEmpty() ? "a Unix socket" : address);
  }
}
