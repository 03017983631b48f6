package org.failoverdashboard.launcher;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A benchmark's parsed arguments.
 *
 * @param words the positional arguments
 * @param options option values by name, without the leading dashes
 */
public record CliArguments(List<String> words, Map<String, String> options) {

  /**
   * Parses a command line.
   *
   * @param knownOptions the names of the valid options
   */
  public static CliArguments parse(List<String> arguments, Set<String> knownOptions) {
    List<String> positionals = new ArrayList<>();
    Map<String, String> options = new HashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (!argument.startsWith("--")) {
        positionals.add(argument);
        continue;
      }
      String optionName = argument.substring(2);
      if (!knownOptions.contains(optionName)) {
        throw new LauncherException(
            "Unknown option " + argument + ". Run ./failover bench --help to list the options.");
      }
      if (++i == arguments.size()) {
        throw new LauncherException("The option " + argument + " needs a value.");
      }
      options.put(optionName, arguments.get(i));
    }
    return new CliArguments(List.copyOf(positionals), Map.copyOf(options));
  }

  /** Parses a command line that must have no positional arguments. */
  public static CliArguments parse(List<String> arguments, Set<String> knownOptions, String usage) {
    CliArguments parsedArguments = parse(arguments, knownOptions);
    if (!parsedArguments.words.isEmpty()) {
      throw new LauncherException(usage);
    }
    return parsedArguments;
  }

  public Duration seconds(String name, int defaultValue) {
    return Duration.ofSeconds(count(name, defaultValue));
  }

  public String option(String name, String defaultValue) {
    return options.getOrDefault(name, defaultValue);
  }

  /** Returns an option as a positive integer. */
  public int count(String name, int defaultValue) {
    String optionValue = option(name, Integer.toString(defaultValue));
    try {
      int count = Integer.parseInt(optionValue);
      if (count > 0) {
        return count;
      }
    } catch (NumberFormatException parseFailure) {
      // Reported below.
    }
    throw new LauncherException("--" + name + " must be a positive integer, not " + optionValue);
  }

  /**
   * The size of a WAL segment in MiB: initdb takes a power of two, and the lab's {@code
   * min_wal_size} has to hold two of them.
   */
  public int walSegment(int defaultValue) {
    int megabytes = count("wal-segment-mb", defaultValue);
    if (Integer.bitCount(megabytes) != 1 || megabytes > 32) {
      throw new LauncherException(
          "--wal-segment-mb must be a power of two from 1 to 32, not " + megabytes);
    }
    return megabytes;
  }

  public boolean isOn(String name, boolean defaultValue) {
    String value = option(name, defaultValue ? "on" : "off");
    return switch (value) {
      case "on" -> true;
      case "off" -> false;
      default -> throw new LauncherException("--" + name + " must be on or off, not " + value);
    };
  }

  /** Parses comma-separated {@code NAME=VALUE} pairs; empty if the option is absent. */
  public Map<String, String> settings(String name) {
    return NameValuePairs.parse("--" + name, options.get(name));
  }
}
