package org.failoverdashboard.core.readiness;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * A setting's value in a canonical form, so that equal values have equal text. A value that may
 * contain a secret is kept only as a digest, which is never shown.
 *
 * @param custom no loaded library defines the setting, so its type is unknown
 */
public record SettingValue(String value, String defaultValue, boolean custom) {
  /** No value of PostgreSQL contains this character. */
  private static final String DIGEST_PREFIX = "\0";

  private static final Pattern SECRET_NAME_PATTERN = Pattern.compile("[.]|command|conninfo");
  private static final Pattern PUBLIC_ENTRY_PATTERN =
      Pattern.compile(".*[.](database|database_name|dbname|role|timezone)=[\\w/, +-]*");
  private static final Pattern NUMBER_PATTERN =
      Pattern.compile("(-?\\d*\\.?\\d+(?:e[+-]?\\d+)?) *([a-zA-Z]*)");
  private static final Pattern TRUE_PATTERN = Pattern.compile("t|tr|tru|true|y|ye|yes|1");
  private static final Pattern FALSE_PATTERN = Pattern.compile("f|fa|fal|fals|false|n|no|of|0");
  private static final Map<String, Long> SIZE_UNITS =
      Map.of("B", 1L, "kB", 1L << 10, "MB", 1L << 20, "GB", 1L << 30, "TB", 1L << 40);
  private static final Map<String, Long> TIME_UNITS =
      Map.of(
          "us",
          1L,
          "ms",
          1_000L,
          "s",
          1_000_000L,
          "min",
          60_000_000L,
          "h",
          3_600_000_000L,
          "d",
          86_400_000_000L);

  /**
   * Parses a value from pg_settings or from a configuration file. The strings are interned, because
   * most servers of a fleet have the same ones.
   *
   * @param type the {@code vartype} of pg_settings; empty for a custom setting
   * @param unit the {@code unit} of pg_settings; empty if there is none
   */
  public static SettingValue parse(
      String name, String type, String unit, String value, String defaultValue) {
    return new SettingValue(
        canonical(name, type, unit, value).intern(),
        canonical(name, type, unit, defaultValue).intern(),
        type.isEmpty());
  }

  /** Returns the text that users may see for a canonical value. */
  static String display(String value) {
    if (value.isEmpty()) {
      return "(not set)";
    }
    return value.startsWith(DIGEST_PREFIX) ? "(hidden)" : value;
  }

  static boolean isNumber(String value) {
    return NUMBER_PATTERN.matcher(value).matches();
  }

  private static String canonical(String name, String type, String unit, String text) {
    return switch (type) {
      case "bool", "enum" -> keyword(text.toLowerCase(Locale.ROOT));
      case "integer", "real" -> number(text.strip(), unit);
      default -> text.isEmpty() ? "" : string(name, text);
    };
  }

  private static String keyword(String text) {
    if (TRUE_PATTERN.matcher(text).matches()) {
      return "on";
    }
    return FALSE_PATTERN.matcher(text).matches() ? "off" : text;
  }

  /** Uses the largest unit that divides the value, as SHOW does. */
  private static String number(String text, String unit) {
    Matcher number = NUMBER_PATTERN.matcher(text);
    if (!number.matches()) {
      return text;
    }
    BigDecimal amount = new BigDecimal(number.group(1));
    String givenUnit = number.group(2).isEmpty() ? unit : number.group(2);
    String unitName = givenUnit.replaceFirst("^\\d+", "");
    Map<String, Long> units = SIZE_UNITS.containsKey(unitName) ? SIZE_UNITS : TIME_UNITS;
    Long factor = units.get(unitName);
    if (factor == null || amount.signum() <= 0) {
      return amount.stripTrailingZeros().toPlainString();
    }
    long blockSize =
        givenUnit.equals(unitName) ? 1 : Long.parseLong(givenUnit.replace(unitName, ""));
    long total = amount.multiply(BigDecimal.valueOf(factor * blockSize)).longValue();
    return units.entrySet().stream()
        .filter(it -> total % it.getValue() == 0)
        .max(Map.Entry.comparingByValue())
        .map(it -> total / it.getValue() + it.getKey())
        .orElseThrow();
  }

  private static String string(String name, String text) {
    if (SECRET_NAME_PATTERN.matcher(name).find()
        && !PUBLIC_ENTRY_PATTERN.matcher(name + "=" + text).matches()) {
      return DIGEST_PREFIX + HexFormat.of().formatHex(Sha256.of(text));
    }
    if (name.endsWith("_libraries")) {
      return list(text.replaceAll("\"|\\$libdir/|\\.so\\b", ""));
    }
    if (name.startsWith("lc_")) {
      return text.replaceFirst("(?i)\\.utf-?8", ".UTF-8");
    }
    return switch (name) {
      case "timezone", "log_timezone" -> text.replaceFirst("(?i)^(Etc/)?(UTC|GMT)$", "UTC");
      case "datestyle" -> list(text.toUpperCase(Locale.ROOT));
      case "search_path", "temp_tablespaces", "log_destination" -> list(text);
      case "default_text_search_config" -> text.replace("pg_catalog.", "");
      default -> text;
    };
  }

  private static String list(String text) {
    return text.strip().replaceAll("\\s*,\\s*", ", ");
  }
}
