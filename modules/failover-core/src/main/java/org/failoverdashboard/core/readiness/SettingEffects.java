package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** Decides whether a difference between two servers' settings does harm after a promotion. */
record SettingEffects(ServerInspection primary, ServerInspection standby) {
  /** The harm, and the check that reports it. */
  record Effect(Condition check, String text) {}

  /** Settings that change the results or the errors that applications get. */
  private static final Pattern BEHAVIOR_PATTERN =
      Pattern.compile(
          """
          (?x) timezone.* | datestyle | intervalstyle | lc_(monetary|numeric|time) | search_path
          | default_(text_search_config|transaction_.*|tablespace|table_access_method)
          | client_encoding | bytea_output | extra_float_digits | xmlbinary | xmloption | row_security
          | (statement|lock|transaction|idle_session|idle_in_transaction_session)_timeout
          | session_replication_role | standard_conforming_strings | backslash_quote | array_nulls
          | transform_null_equals | lo_compat_privileges | gin_fuzzy_search_limit | event_triggers
          """);

  private static final Pattern DIAGNOSTIC_EXTENSION_PATTERN =
      Pattern.compile("(pg_stat_\\w+|auto_explain|pg_prewarm|pg_qualstats|pg_wait_sampling)[.].*");

  /** Takes the canonical values of the primary and the standby, which must differ. */
  Optional<Effect> of(String name, String expected, String actual) {
    boolean off = actual.equals("off");
    if (MaintenanceRules.LIMIT_SETTINGS.contains(name)) {
      return isLower(actual, expected)
          ? effect(
              true, PromotionChecks.LIMITS_BELOW_PRIMARY, "it could not replay the primary's WAL")
          : effect(
              mayBePromoted(),
              RejoinChecks.LIMITS_ABOVE_OTHERS,
              "nodes with a lower limit could not follow it");
    }
    return switch (name) {
      case "archive_mode", "archive_command", "archive_library" -> archiving(name);
      // Since version 19, a logical slot enables decoding by itself.
      case "wal_level" ->
          effect(
              expected.equals("logical") && standby.setting("effective_wal_level").isEmpty(),
              SettingChecks.WAL_FEATURES,
              "logical decoding would be unavailable, which stops subscribers and change data capture");
      case "fsync" ->
          effect(off, MaintenanceChecks.NO_FSYNC, "a power failure could corrupt the data");
      case "full_page_writes" ->
          effect(off, RejoinChecks.NO_REWIND_FROM, "the former primary could not be rewound");
      case "wal_log_hints" -> harm(off, "it could not be rewound after the next failover");
      case "archive_timeout" ->
          harm(
              primary.archives() && actual.equals("0"),
              "WAL would be archived only when a segment is full");
      case "ssl" -> harm(off, "clients that require TLS could not connect");
      case "autovacuum", "track_counts" -> harm(off, "autovacuum would stop");
      case "track_commit_timestamp" -> harm(off, "commit timestamps would be unavailable");
      case "max_replication_slots",
          "max_logical_replication_workers",
          "max_active_replication_origins" ->
          harm(isLower(actual, expected), "fewer slots or subscriptions could be used");
      case "shared_preload_libraries", "session_preload_libraries", "local_preload_libraries" -> {
        List<String> missing = missingLibraries(expected, actual);
        yield harm(!missing.isEmpty(), String.join(", ", missing) + " would not be loaded");
      }
      case "output_plugin_libraries" -> {
        List<String> missing = missingLibraries(expected, actual);
        yield harm(
            !missing.isEmpty(),
            "logical decoding with " + String.join(", ", missing) + " would be refused");
      }
      default ->
          name.contains(".")
              ? harm(
                  changesExtension(name, actual),
                  "an extension or application would be configured differently")
              : harm(BEHAVIOR_PATTERN.matcher(name).matches(), "queries would behave differently");
    };
  }

  private Optional<Effect> archiving(String name) {
    return standby.archives()
        ? harm(
            primary.archives() && !name.equals("archive_mode"), "WAL might go to another archive")
        : effect(
            primary.archives(),
            SettingChecks.WAL_FEATURES,
            "WAL archiving would stop, which breaks point-in-time recovery");
  }

  /** Numbers only tune an extension. One that only the standby loads takes nothing from clients. */
  private boolean changesExtension(String name, String actual) {
    String libraries = "shared_preload_libraries";
    boolean onlyOnStandby =
        value(primary, name).isEmpty()
            && !missingLibraries(value(standby, libraries), value(primary, libraries)).isEmpty();
    return !onlyOnStandby
        && !SettingValue.isNumber(actual)
        && !DIAGNOSTIC_EXTENSION_PATTERN.matcher(name).matches();
  }

  private static String value(ServerInspection server, String name) {
    return Optional.ofNullable(server.configuration())
        .map(it -> it.settings().get(name))
        .map(SettingValue::value)
        .orElse("");
  }

  private static List<String> missingLibraries(String expected, String actual) {
    List<String> loaded = List.of(actual.split(", ", -1));
    return Stream.of(expected.split(", ", -1))
        .filter(it -> !it.isEmpty() && !loaded.contains(it))
        .toList();
  }

  private static boolean isLower(String actual, String expected) {
    return Long.parseLong(actual) < Long.parseLong(expected);
  }

  private boolean mayBePromoted() {
    return standby.node().promotion() != Promotion.NEVER;
  }

  private Optional<Effect> harm(boolean applies, String text) {
    return effect(applies && mayBePromoted(), SettingChecks.SETTINGS_DIFFER, text);
  }

  private static Optional<Effect> effect(boolean applies, Condition check, String text) {
    return applies ? Optional.of(new Effect(check, text)) : Optional.empty();
  }
}
