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
  private static final String KEY = "standby_cluster";
  private static final String SLOT = "primary_slot_name";
  private static final String SLOTS = "slots";

  /** Empty for a main cluster. */
  public static Optional<PatroniStandbyConfig> of(Map<String, Object> config) {
    return config.get(KEY) instanceof Map<?, ?> said
        ? Optional.of(
            new PatroniStandbyConfig(text(said, "host"), text(said, "port"), text(said, SLOT)))
        : Optional.empty();
  }

  private static @Nullable String text(Map<?, ?> said, String name) {
    Object value = said.get(name);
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
        each(nodes, HostPort::host), each(nodes, at -> String.valueOf(at.port())), slot);
  }

  private static String each(List<Node> nodes, Function<HostPort, String> part) {
    return nodes.stream().map(Node::replicationAddress).map(part).collect(joining(","));
  }

  /** Returns the patch that repoints a standby cluster. */
  public Map<String, @Nullable Object> redirection() {
    return Map.of(KEY, members());
  }

  /**
   * Returns the patch that demotes a primary cluster. Nulls are omitted because Patroni would store
   * them ({@code patch_config} in {@code patroni/utils.py}).
   */
  public Map<String, @Nullable Object> demotion() {
    Map<String, @Nullable Object> set = members();
    set.values().removeIf(Objects::isNull);
    return Map.of(KEY, set);
  }

  private Map<String, @Nullable Object> members() {
    Map<String, @Nullable Object> said = new LinkedHashMap<>();
    said.put("host", host);
    said.put("port", port);
    said.put(SLOT, slot);
    return said;
  }

  /** Returns the patch that promotes a standby cluster and creates the slot. */
  public Map<String, @Nullable Object> promotion() {
    Map<String, @Nullable Object> said = new HashMap<>(mainCluster());
    if (slot != null) {
      said.put(SLOTS, Map.of(slot, Map.of("type", "physical")));
    }
    return said;
  }

  /** Returns the idempotent patch that makes a cluster the primary cluster. */
  public static Map<String, @Nullable Object> mainCluster() {
    Map<String, @Nullable Object> said = new HashMap<>();
    said.put(KEY, null);
    return said;
  }

  /** Returns the patch that drops the unused slot, which would retain WAL indefinitely. */
  public Optional<Map<String, @Nullable Object>> release(Map<String, Object> config) {
    if (slot == null || !(config.get(SLOTS) instanceof Map<?, ?> all && all.containsKey(slot))) {
      return Optional.empty();
    }
    Map<String, @Nullable Object> gone = new HashMap<>();
    gone.put(slot, null);
    return Optional.of(Map.of(SLOTS, gone));
  }
}
