package org.failoverdashboard.client.setup;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.SettingScope;
import org.jspecify.annotations.Nullable;

/**
 * A change of one setting in {@code postgresql.auto.conf}.
 *
 * @param value null to remove it from that file
 */
record SettingChange(String name, @Nullable String value) {
  private static final int MAX_VALUE_LENGTH = 8_192;
  private static final Pattern NAME_PATTERN =
      Pattern.compile("[a-z_][a-z0-9_]{0,62}(\\.[a-z_][a-z0-9_]{0,62})*");

  /** ALTER SYSTEM quotes each value of these as one name (guc_tables.c, {@code GUC_LIST_QUOTE}). */
  private static final Pattern NAME_LIST_PATTERN =
      Pattern.compile("search_path|temp_tablespaces|\\w+_(preload|validator)_libraries");

  /** Parses {@code NAME=VALUE}. The value may be quoted as in {@code postgresql.conf}. */
  static SettingChange parse(String argument) {
    String[] parts = argument.split("=", 2);
    if (parts.length < 2) {
      throw ClientException.usage("--set needs NAME=VALUE, such as work_mem=64MB.");
    }
    String name = checkedName(parts[0]);
    String value = parts[1].strip();
    if (value.matches("'([^']|'')*+'")) {
      value = value.substring(1, value.length() - 1).replace("''", "'");
    }
    if (value.length() > MAX_VALUE_LENGTH || value.chars().anyMatch(Character::isISOControl)) {
      throw ClientException.usage(
          "The value of %s must be one line of at most %d characters."
              .formatted(name, MAX_VALUE_LENGTH));
    }
    SettingChange change = new SettingChange(name, value);
    if (change.isNameList() && listedNames(value).findAny().isEmpty()) {
      throw ClientException.usage(
          "ALTER SYSTEM cannot store an empty " + name + ". Use --reset " + name + ".");
    }
    return change;
  }

  static SettingChange reset(String name) {
    return new SettingChange(checkedName(name), null);
  }

  private static String checkedName(String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    if (!NAME_PATTERN.matcher(name).matches()) {
      throw ClientException.usage("'" + text + "' is not the name of a setting.");
    }
    SettingScope scope = SettingScope.of(name);
    if (scope == SettingScope.MANAGED || name.equals("synchronous_standby_names")) {
      throw ClientException.refused(
          "Failover Dashboard changes "
              + name
              + " itself, depending on a node's role. Use 'failover policy', or edit postgresql.conf on each node.");
    }
    if (scope == SettingScope.NODE && !name.equals("restore_command")) {
      throw ClientException.refused(
          name
              + " belongs to one node: it sets its address, its files or its recovery. Change it on that node.");
    }
    return name;
  }

  /** Whether a server with this stored value needs no change. */
  boolean isStored(@Nullable String stored) {
    return isNameList() && value != null && stored != null
        ? listedNames(value).toList().equals(listedNames(stored).toList())
        : Objects.equals(value, stored);
  }

  /**
   * @param known whether the server knows the setting. Before version 17, ALTER SYSTEM accepts any
   *     other only once the session has used it.
   */
  String statement(boolean known) {
    String prefix = known ? "" : "SELECT set_config('" + name + "', '', false);\n";
    String values =
        value == null
            ? ""
            : (isNameList() ? listedNames(value) : Stream.of(value))
                .map(Sql::literal)
                .collect(Collectors.joining(", "));
    return prefix
        + "ALTER SYSTEM SET \""
        + name
        + "\" = "
        + (values.isEmpty() ? "DEFAULT" : values)
        + ";";
  }

  /** Returns its line in a configuration file; none for a reset. */
  Stream<String> line() {
    return Stream.ofNullable(value)
        .map(it -> name + " = '" + it.replace("\\", "\\\\").replace("'", "''") + "'");
  }

  /** For the history, which every viewer can read. Commands and extensions may hold secrets. */
  String describe() {
    if (value == null) {
      return "Reset " + name;
    }
    return name.contains(".") || name.endsWith("_command")
        ? "Set " + name
        : "Set " + name + " = " + value;
  }

  private boolean isNameList() {
    return NAME_LIST_PATTERN.matcher(name).matches();
  }

  private static Stream<String> listedNames(String list) {
    return Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^,\\s][^,]*")
        .matcher(list)
        .results()
        .map(it -> it.group(1) == null ? it.group().strip() : it.group(1).replace("\"\"", "\""))
        .filter(it -> !it.isEmpty());
  }
}
