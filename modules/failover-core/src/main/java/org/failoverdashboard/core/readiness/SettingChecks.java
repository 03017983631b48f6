package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.SettingDifference;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Reports the differences between nodes' settings that do harm after a promotion. */
final class SettingChecks {

  static final ReadinessCheck WAL_FEATURES =
      check("less-kept-after", WORTH_KNOWING)
          .needs(Input.ALL_SETTINGS, Input.RESTRICTED_SETTINGS)
          .onStandbys((context, it) -> hits(context, it, SettingChecks.WAL_FEATURES))
          .texts(
              "WAL archiving or logical decoding is enabled on the primary but not on a standby",
              "If {node} is promoted, {value}.",
              "Copy {name} from the primary. A change of archive_mode or wal_level needs a restart.")
          .traits(Trait.REDUCES_SERVICE)
          .important("Settings differ");

  static final ReadinessCheck SETTINGS_DIFFER =
      check("settings-differ", WORTH_KNOWING)
          .needs(Input.ALL_SETTINGS, Input.RESTRICTED_SETTINGS, Input.SETTING_FILES)
          .onStandbys((context, it) -> hits(context, it, SettingChecks.SETTINGS_DIFFER))
          .texts(
              "another setting differs between the primary and a promotable standby in a way that matters after a promotion",
              "{node} differs from the primary in {name}. If it is promoted, {value}.",
              "Use the same values on both nodes, then reload or restart. If {node} is meant to differ, set its promotion to never.")
          .traits(Trait.REDUCES_SERVICE)
          .important("Settings differ");

  static final List<ReadinessCheck> CHECKS = List.of(WAL_FEATURES, SETTINGS_DIFFER);

  private SettingChecks() {}

  private static Stream<Hit> hits(
      ReadinessContext context, ServerInspection standby, Condition check) {
    List<SettingDifference> differences =
        context.primary().stream()
            .flatMap(primary -> SettingComparator.differences(primary, standby).stream())
            .filter(it -> check.equals(it.condition()))
            .toList();
    String effects =
        differences.stream()
            .map(SettingDifference::effect)
            .distinct()
            .collect(Collectors.joining(", and "));
    return differences.stream().map(it -> Hit.onServer(standby, it.name(), effects));
  }
}
