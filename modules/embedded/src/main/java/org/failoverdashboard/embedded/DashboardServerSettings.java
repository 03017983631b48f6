package org.failoverdashboard.embedded;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Startup settings of a local Failover Dashboard instance.
 *
 * @param repository the build or installation to run
 * @param directory the data directory
 * @param environment overrides the generated settings; {@code FAILOVER_DB_HOST} and {@code
 *     FAILOVER_REDIS_URL} select external servers
 * @param keepData whether Redis persists its data
 */
public record DashboardServerSettings(
    Path repository,
    Path directory,
    int httpPort,
    int httpsPort,
    Map<String, String> environment,
    boolean keepData) {
  public DashboardServerSettings {
    repository = repository.toAbsolutePath();
    directory = directory.toAbsolutePath();
    environment = Map.copyOf(environment);
  }

  /** Returns settings with free ports and no Redis persistence. */
  public static DashboardServerSettings onFreePorts(
      Path repository, Path directory, Map<String, String> environment) {
    PortAllocator ports = PortAllocator.shared();
    return new DashboardServerSettings(
        repository, directory, ports.next(), ports.next(), environment, false);
  }

  /** Returns a copy in which these variables replace those of the same name. */
  public DashboardServerSettings with(Map<String, String> variables) {
    Map<String, String> merged = new HashMap<>(environment);
    merged.putAll(variables);
    return new DashboardServerSettings(
        repository, directory, httpPort, httpsPort, merged, keepData);
  }

  public boolean usesEmbeddedDatabase() {
    return setting("FAILOVER_DB_HOST").isEmpty();
  }

  boolean usesEmbeddedRedis() {
    return setting("FAILOVER_REDIS_URL").isEmpty();
  }

  Optional<String> setting(String variable) {
    return Optional.ofNullable(environment.get(variable)).filter(value -> !value.isBlank());
  }

  /** Without the environment, which may hold passwords. */
  @Override
  public String toString() {
    return "DashboardServerSettings[" + directory + ", port " + httpPort + "]";
  }
}
