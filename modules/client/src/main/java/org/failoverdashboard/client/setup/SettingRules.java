package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.core.domain.MaintenanceRules;

/** Finds valid values that would harm a cluster, from the reports of config.sh. */
record SettingRules(ClusterLayout cluster) {
  private static final int MAX_SHARED_BUFFERS_PERCENT = 75;

  /** A rebuild needs two WAL senders besides those that stream. */
  private static final int SPARE_WAL_SENDERS = 2;

  static JsonNode setting(Member member, String name) {
    return member.report().json("setting_" + name);
  }

  /** Returns the value after the change, in the setting's base unit. */
  static String newValue(Member member, String name) {
    return member.report().values("new_value").stream()
        .filter(it -> it.startsWith(name + "\t"))
        .map(it -> it.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }

  /** Whether the primary must restart before its standbys. */
  boolean lowersLimit(SettingChange change) {
    return MaintenanceRules.LIMIT_SETTINGS.contains(change.name())
        && Long.parseLong(newValue(cluster.primary(), change.name()))
            < setting(cluster.primary(), change.name()).path("running").asLong();
  }

  Stream<String> refusals(Member member, List<SettingChange> changes) {
    List<String> invalid = member.report().values("invalid");
    return invalid.isEmpty()
        ? changes.stream().flatMap(it -> refusal(member, it.name()).stream())
        : invalid.stream().map(it -> "PostgreSQL rejects the change, or would not start: " + it);
  }

  private Optional<String> refusal(Member member, String name) {
    JsonNode setting = setting(member, name);
    String value = newValue(member, name);
    if (setting.path("fixed").asBoolean()) {
      return Optional.of(name + " is set on the server's command line, which overrides every file");
    }
    if (!setting.hasNonNull("context") && !name.contains(".")) {
      return Optional.of("PostgreSQL has no setting " + name);
    }
    if (value.equals(setting.path("running").asText())) {
      return Optional.empty();
    }
    return Optional.ofNullable(
        switch (name) {
          case "ssl" ->
              value.equals("off") && usage("tls") > 0
                  ? "ssl = off would lock out the clients that use TLS"
                  : null;
          case "wal_level" ->
              value.equals("minimal") || (!value.equals("logical") && usage("logical_slots") > 0)
                  ? "wal_level = " + value + " would stop replication"
                  : null;
          case "allow_alter_system" -> value.equals("off") ? "a failover needs ALTER SYSTEM" : null;
          case "shared_buffers" ->
              member.report().number("shared_buffers_percent") > MAX_SHARED_BUFFERS_PERCENT
                  ? "shared_buffers would take %d %% of the host's memory"
                      .formatted(member.report().number("shared_buffers_percent"))
                  : null;
          case "max_connections",
              "max_wal_senders",
              "max_replication_slots",
              "max_prepared_transactions" -> {
            long needed = usage(name) + (name.equals("max_wal_senders") ? SPARE_WAL_SENDERS : 0);
            yield Long.parseLong(value) < Math.min(needed, setting.path("running").asLong())
                ? "%s = %s is too low, because the cluster needs %d now"
                    .formatted(name, value, needed)
                : null;
          }
          default -> null;
        });
  }

  /** Any node may become the primary, so the highest use counts. */
  private long usage(String name) {
    return cluster.reachableMembers().stream()
        .mapToLong(it -> it.report().json("usage").path(name).asLong())
        .max()
        .orElse(0);
  }
}
