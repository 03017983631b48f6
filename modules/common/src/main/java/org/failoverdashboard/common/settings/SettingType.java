package org.failoverdashboard.common.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;

/**
 * The Java type and the valid values of a setting.
 *
 * @param expected completes the phrase "must be"
 * @param secret whether the value is hidden in messages and may be read from a file
 * @param parser throws an exception for a value that the application cannot use
 * @param launcherCheck limits that never applied to a server started without the launcher
 */
public record SettingType(
    Class<?> javaType,
    String expected,
    boolean secret,
    Function<String, ?> parser,
    Predicate<String> launcherCheck) {
  static final SettingType TEXT = text("text", false, _ -> true);
  static final SettingType SECRET = text("text", true, _ -> true);
  static final SettingType KEY =
      text(
          "32 bytes in Base64 (generate one with: openssl rand -base64 32)",
          true,
          text -> Base64.getDecoder().decode(text).length == 32);
  static final SettingType FILE =
      text(
          "a file that the user " + System.getProperty("user.name") + " can read",
          false,
          text -> Files.isReadable(Path.of(text)));
  static final SettingType SSL_MODE =
      oneOf("disable", "allow", "prefer", "require", "verify-ca", "verify-full");
  static final SettingType PORT = number("a port", 1, 65_535);
  static final SettingType ADDRESS =
      text(
              "a host name or IPv4 address, with an optional port",
              false,
              text -> HostPort.parse(text, 1).isPresent())
          .strict();
  static final SettingType COUNT = atLeast(0);
  static final SettingType LIST =
      new SettingType(List.class, "a comma-separated list", false, SettingType::split, _ -> true);
  static final SettingType BOOLEAN =
      oneOf("true", "false", "yes", "no", "on", "off", "y", "n", "1", "0")
          .parsedAs(Boolean.class, text -> text.matches("(?i)true|yes|on|y|1"));
  static final SettingType DURATION =
      text("a duration such as PT2H (two hours)", false, text -> Duration.parse(text).isPositive())
          .parsedAs(Duration.class, Duration::parse);

  static SettingType oneOf(String... choices) {
    Predicate<String> validator = text -> Stream.of(choices).anyMatch(text::equalsIgnoreCase);
    return text("one of " + String.join(", ", choices), false, validator);
  }

  static SettingType atLeast(int min) {
    return number("a whole number", min, Integer.MAX_VALUE);
  }

  static SettingType number(String noun, int min, int max) {
    return rangeType(noun, Integer.class, Integer::valueOf, "" + min, "" + max);
  }

  static SettingType duration(String min, String max) {
    return rangeType("a duration", Duration.class, Duration::parse, min, max).strict();
  }

  /** Returns a type whose limits also apply without the launcher. */
  SettingType strict() {
    return parsedAs(javaType, text -> parser.apply(requireWithinLimits(text)));
  }

  String requireWithinLimits(String text) {
    if (!launcherCheck.test(text)) {
      throw new IllegalArgumentException("Expected " + expected);
    }
    return text;
  }

  private static <T extends Comparable<T>> SettingType rangeType(
      String noun, Class<T> javaType, Function<String, T> parser, String min, String max) {
    Predicate<String> validator =
        text ->
            parser.apply(text).compareTo(parser.apply(min)) >= 0
                && parser.apply(text).compareTo(parser.apply(max)) <= 0;
    return text(noun + " from " + min + " to " + max, false, validator).parsedAs(javaType, parser);
  }

  private static SettingType text(String expected, boolean secret, Predicate<String> validator) {
    return new SettingType(String.class, expected, secret, text -> text, validator);
  }

  private SettingType parsedAs(Class<?> type, Function<String, ?> converter) {
    return new SettingType(type, expected, secret, converter.compose(String::strip), launcherCheck);
  }

  /** As in MicroProfile Config, a backslash escapes a comma. */
  private static List<String> split(String text) {
    Stream<String> items = Stream.of(text.split("(?<!\\\\),", -1));
    return items.filter(item -> !item.isEmpty()).map(item -> item.replace("\\,", ",")).toList();
  }
}
