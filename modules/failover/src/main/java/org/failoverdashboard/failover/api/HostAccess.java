package org.failoverdashboard.failover.api;

import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.jspecify.annotations.Nullable;

/**
 * How Failover Dashboard logs in to a node's host. The host name is the node's own.
 *
 * @param user the operating system user that runs PostgreSQL
 * @param hostKeys the accepted public host keys, each as its type and its Base64 value
 */
public record HostAccess(String user, int port, List<String> hostKeys) {
  private static final int MAX_HOST_KEYS = 10;

  public HostAccess {
    hostKeys = List.copyOf(hostKeys);
  }

  /** Validates a request strictly, because its values become arguments and files of ssh. */
  public static HostAccess of(
      @Nullable String user, @Nullable Integer port, @Nullable List<String> hostKeys) {
    if (user == null || !user.matches("[A-Za-z_][A-Za-z0-9_.-]{0,31}")) {
      throw new InvalidInputException("user", "must be an operating system user, such as postgres");
    }
    if (port == null || port < 1 || port > 65_535) {
      throw new InvalidInputException("port", "must be between 1 and 65535");
    }
    if (hostKeys == null
        || hostKeys.isEmpty()
        || hostKeys.size() > MAX_HOST_KEYS
        || !hostKeys.stream()
            .allMatch(key ->
                key != null
                    && key.matches("(ssh|ecdsa)-[a-z0-9-]{1,40} [A-Za-z0-9+/=]{32,4096}"))) {
      throw new InvalidInputException(
          "host_keys", "must be 1 to 10 public keys without comments, such as ssh-ed25519 AAAA...");
    }
    return new HostAccess(user, port, hostKeys);
  }
}
