package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * The {@code standby_cluster} section of a Patroni dynamic configuration, with the patches that
 * change it. A null in a patch removes the key.
 *
 * @param host comma-separated hosts; null if unset
 * @param port the matching ports
 * @param slot the replication slot; null if unset
 */
public record PatroniStandbyConfig(
    @Nullable String host, @Nullable String port, @Nullable String slot) {
  private static final String STANDBY_CLUSTER_KEY = "standby_cluster";
  private static final String SLOT_NAME_KEY = "primary_slot_name";
  private static final String SLOTS_KEY = "slots";

  /** Empty for a main cluster. */
  public static Optional<PatroniStandbyConfig> of(Map<String, Object> config) {
    return config.get(STANDBY_CLUSTER_KEY) instanceof Map<?, ?> section
        ? Optional.of(
            new PatroniStandbyConfig(
                textValue(section, "host"),
                textValue(section, "port"),
                textValue(section, SLOT_NAME_KEY)))
        : Optional.empty();
  }

  private static @Nullable String textValue(Map<?, ?> config, String name) {
    Object value = config.get(name);
    return value == null ? null : value.toString();
  }

  /**
   * Follows the server even if it is read-only. With a slot, Patroni would require a writable
   * server ({@code build_recovery_params} in {@code patroni/postgresql/config.py}).
   */
  public static PatroniStandbyConfig following(HostPort server) {
    return new PatroniStandbyConfig(server.host(), String.valueOf(server.port()), null);
  }

  /** Returns the configuration for the reverse direction, with the same slot name. */
  public PatroniStandbyConfig reversed(List<Node> nodes) {
    return new PatroniStandbyConfig(
        joinAddresses(nodes, HostPort::host),
        joinAddresses(nodes, address -> String.valueOf(address.port())),
        slot);
  }

  private static String joinAddresses(List<Node> nodes, Function<HostPort, String> addressPart) {
    return nodes.stream().map(Node::replicationAddress).map(addressPart).collect(joining(","));
  }

  /** Returns the patch that repoints a standby cluster. */
  public Map<String, @Nullable Object> redirection() {
    return Map.of(STANDBY_CLUSTER_KEY, toMap());
  }

  /**
   * Returns the patch that demotes a primary cluster. Nulls are omitted because Patroni would store
   * them ({@code patch_config} in {@code patroni/utils.py}).
   */
  public Map<String, @Nullable Object> demotion() {
    Map<String, @Nullable Object> configValues = toMap();
    configValues.values().removeIf(Objects::isNull);
    return Map.of(STANDBY_CLUSTER_KEY, configValues);
  }

  private Map<String, @Nullable Object> toMap() {
    Map<String, @Nullable Object> configValues = new LinkedHashMap<>();
    configValues.put("host", host);
    configValues.put("port", port);
    configValues.put(SLOT_NAME_KEY, slot);
    return configValues;
  }

  /** Returns the patch that promotes a standby cluster and creates the slot. */
  public Map<String, @Nullable Object> promotion() {
    Map<String, @Nullable Object> configValues = new HashMap<>(mainCluster());
    if (slot != null) {
      configValues.put(SLOTS_KEY, Map.of(slot, Map.of("type", "physical")));
    }
    return configValues;
  }

  /** Returns the idempotent patch that makes a cluster the primary cluster. */
  public static Map<String, @Nullable Object> mainCluster() {
    Map<String, @Nullable Object> configValues = new HashMap<>();
    configValues.put(STANDBY_CLUSTER_KEY, null);
    return configValues;
  }

  /** Returns the patch that drops the unused slot, which would retain WAL indefinitely. */
  public Optional<Map<String, @Nullable Object>> release(Map<String, Object> config) {
    if (slot == null
        || !(config.get(SLOTS_KEY) instanceof Map<?, ?> slots && slots.containsKey(slot))) {
      return Optional.empty();
    }
    Map<String, @Nullable Object> slotRemovals = new HashMap<>();
    slotRemovals.put(slot, null);
    return Optional.of(Map.of(SLOTS_KEY, slotRemovals));
  }
}
