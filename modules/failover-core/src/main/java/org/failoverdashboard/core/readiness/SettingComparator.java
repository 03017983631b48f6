package org.failoverdashboard.core.readiness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.failoverdashboard.core.api.SettingComparison;
import org.failoverdashboard.core.api.SettingDifference;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** Compares all settings of each standby with the primary's. */
public final class SettingComparator {
  private SettingComparator() {}

  /** Returns the comparison; empty unless the primary and a standby could be read. */
  public static Optional<SettingComparison> compare(
      Cluster cluster, List<ServerInspection> servers) {
    List<ServerInspection> readable =
        servers.stream().filter(it -> it.configuration() != null).toList();
    List<ServerInspection> standbys =
        readable.stream()
            .filter(it -> it.inRecovery() && !it.node().id().equals(cluster.primary()))
            .filter(it -> !cluster.holdsRestore(it.node().id()))
            .sorted(Comparator.comparing(it -> it.node().name()))
            .toList();
    return readable.stream()
        .filter(it -> it.node().id().equals(cluster.primary()) && !standbys.isEmpty())
        .findFirst()
        .map(primary ->
            new SettingComparison(
                primary.node().name(),
                standbys.stream().map(it -> it.node().name()).toList(),
                standbys.stream()
                    .flatMap(standby -> differences(primary, standby).stream())
                    .sorted(
                        Comparator.comparing((SettingDifference it) -> it.effect() == null)
                            .thenComparing(SettingDifference::name))
                    .toList()));
  }

  static List<SettingDifference> differences(ServerInspection primary, ServerInspection standby) {
    ServerConfiguration onPrimary = primary.configuration();
    ServerConfiguration onStandby = standby.configuration();
    if (onPrimary == null || onStandby == null) {
      return List.of();
    }
    Map<String, SettingValue> settings = new TreeMap<>(onStandby.settings());
    settings.putAll(onPrimary.settings());
    if (standby.setting("data_checksums").equals("on")) {
      // Checksums imply it.
      settings.remove("wal_log_hints");
    }
    List<SettingDifference> differences = new ArrayList<>();
    settings.forEach((name, setting) -> {
      String expected = onPrimary.comparableValue(name, setting).orElse(null);
      String actual = onStandby.comparableValue(name, setting).orElse(null);
      if (expected != null && actual != null && !isEqual(name, expected, actual)) {
        Optional<SettingEffects.Effect> effect =
            new SettingEffects(primary, standby).of(name, expected, actual);
        differences.add(
            new SettingDifference(
                name,
                standby.node().name(),
                SettingValue.display(actual),
                SettingValue.display(expected),
                effect.map(SettingEffects.Effect::check).orElse(null),
                effect.map(SettingEffects.Effect::text).orElse(null)));
      }
    });
    return differences;
  }

  private static boolean isEqual(String name, String expected, String actual) {
    return name.equals("timezone") ? expected.equalsIgnoreCase(actual) : expected.equals(actual);
  }
}
