package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.SettingDifference;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Reports the differences between nodes' settings that do harm after a promotion. */
final class SettingChecks {
  static final String SETTINGS_DIFFER_ID = "settings-differ";
  static final String WAL_FEATURES_ID = "less-kept-after";

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              WAL_FEATURES_ID,
              Finding.Severity.WORTH_KNOWING,
              "WAL archiving or logical decoding is enabled on the primary but not on a standby",
              differences(WAL_FEATURES_ID),
              "If {node} is promoted, {value}.",
              "Copy {name} from the primary. A change of archive_mode or wal_level needs a restart."),
          new ReadinessCheck(
              SETTINGS_DIFFER_ID,
              Finding.Severity.WORTH_KNOWING,
              "another setting differs between the primary and a promotable standby in a way that matters after a promotion",
              differences(SETTINGS_DIFFER_ID),
              "{node} differs from the primary in {name}. If it is promoted, {value}.",
              "Use the same values on both nodes, then reload or restart. If {node} is meant to differ, set its promotion to never."));

  private SettingChecks() {}

  private static Function<ReadinessContext, Stream<Hit>> differences(String check) {
    return ReadinessCheck.checkPrimary(
        (context, primary) -> context.standbys().flatMap(standby -> hits(check, primary, standby)));
  }

  private static Stream<Hit> hits(
      String check, ServerInspection primary, ServerInspection standby) {
    List<SettingDifference> differences =
        SettingComparator.differences(primary, standby).stream()
            .filter(it -> check.equals(it.check()))
            .toList();
    String effects =
        differences.stream()
            .map(SettingDifference::effect)
            .distinct()
            .collect(Collectors.joining(", and "));
    return differences.stream().map(it -> Hit.onServer(standby, it.name(), effects));
  }
}
