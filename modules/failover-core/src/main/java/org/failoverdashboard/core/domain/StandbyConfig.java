package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * Whom a standby cluster follows, by its Patroni's dynamic configuration (its documentation,
 * "Standby cluster"), and the changes that make a cluster one or none. Null takes away.
 *
 * @param host one, or several with commas between them; null where none is set
 * @param port as many
 * @param slot that keeps WAL for it; null where there is none
 */
public record StandbyConfig(@Nullable String host, @Nullable String port, @Nullable String slot) {
  private static final String KEY = "standby_cluster";
  private static final String SLOT = "primary_slot_name";
  private static final String SLOTS = "slots";

  /** Empty for a main cluster. */
  public static Optional<StandbyConfig> of(Map<String, Object> config) {
    return config.get(KEY) instanceof Map<?, ?> said
        ? Optional.of(new StandbyConfig(text(said, "host"), text(said, "port"), text(said, SLOT)))
        : Optional.empty();
  }

  private static @Nullable String text(Map<?, ?> said, String name) {
    Object value = said.get(name);
    return value == null ? null : value.toString();
  }

  /**
   * That server, whether it takes writes or not: with a slot Patroni has a standby leader follow
   * only who does ({@code build_recovery_params} in its {@code patroni/postgresql/config.py}).
   */
  public static StandbyConfig following(HostPort server) {
    return new StandbyConfig(server.host(), String.valueOf(server.port()), null);
  }

  /** The way round: by the slot that this one had, any of these. */
  public StandbyConfig turned(List<Node> nodes) {
    return new StandbyConfig(
        each(nodes, HostPort::host), each(nodes, at -> String.valueOf(at.port())), slot);
  }

  private static String each(List<Node> nodes, Function<HostPort, String> part) {
    return nodes.stream().map(Node::replicationAddress).map(part).collect(joining(","));
  }

  /** Has a standby cluster follow it. */
  public Map<String, @Nullable Object> redirection() {
    return Map.of(KEY, members());
  }

  /**
   * Makes a main cluster a standby cluster. A null that takes nothing away would stay ({@code
   * patch_config} in Patroni's {@code patroni/utils.py}).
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

  /** Makes the standby cluster the main one, which keeps WAL for who follows it by that slot. */
  public Map<String, @Nullable Object> promotion() {
    Map<String, @Nullable Object> said = new HashMap<>(mainCluster());
    if (slot != null) {
      said.put(SLOTS, Map.of(slot, Map.of("type", "physical")));
    }
    return said;
  }

  /** Makes a cluster the main one; nothing changes where it is. */
  public static Map<String, @Nullable Object> mainCluster() {
    Map<String, @Nullable Object> said = new HashMap<>();
    said.put(KEY, null);
    return said;
  }

  /** Takes the slot from a cluster that nobody follows by it any more: it would keep all WAL. */
  public Optional<Map<String, @Nullable Object>> release(Map<String, Object> config) {
    if (slot == null || !(config.get(SLOTS) instanceof Map<?, ?> all && all.containsKey(slot))) {
      return Optional.empty();
    }
    Map<String, @Nullable Object> gone = new HashMap<>();
    gone.put(slot, null);
    return Optional.of(Map.of(SLOTS, gone));
  }
}
