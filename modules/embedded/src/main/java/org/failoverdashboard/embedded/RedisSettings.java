package org.failoverdashboard.embedded;

import java.nio.file.Path;
import java.util.List;

/**
 * Startup settings of an embedded Redis server.
 *
 * @param directory for data and logs
 * @param port on the loopback address
 * @param password empty to disable authentication
 * @param keepData whether to persist changes, within a second
 * @param lines additional configuration
 */
public record RedisSettings(
    Path directory, int port, String password, boolean keepData, Role role, List<String> lines) {

  /** What the process is. */
  public enum Role {
    SERVER,
    SENTINEL
  }

  /** A server of its own. */
  public RedisSettings(Path directory, int port, String password, boolean keepData) {
    this(directory, port, password, keepData, Role.SERVER, List.of());
  }

  public RedisSettings {
    lines = List.copyOf(lines);
  }

  /** Without the lines, which may hold passwords. */
  @Override
  public String toString() {
    return "RedisSettings[" + role + ", " + directory + ", port " + port + "]";
  }
}
