package org.failoverdashboard.bench;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Parses a benchmark's options. Numbers must be positive, and durations are in seconds. */
public final class BenchOptions {
  private BenchOptions() {}

  /** Sets the fields of {@code options} that have picocli's annotations, and returns it. */
  public static <T> T parse(T options, List<String> arguments) {
    try {
      new CommandLine(options)
          .registerConverter(int.class, BenchOptions::positive)
          .registerConverter(Integer.class, BenchOptions::positive)
          .registerConverter(Duration.class, text -> Duration.ofSeconds(positive(text)))
          .setCaseInsensitiveEnumValuesAllowed(true)
          .setOverwrittenOptionsAllowed(true)
          .setExpandAtFiles(false)
          .parseArgs(arguments.toArray(String[]::new));
      return options;
    } catch (ParameterException e) {
      throw new LauncherException(
          e.getMessage() + ". Run ./failover bench --help to list the options.");
    }
  }

  private static int positive(String text) {
    if (!text.matches("0*[1-9]\\d{0,8}")) {
      throw new TypeConversionException("'" + text + "' is not a positive integer");
    }
    return Integer.parseInt(text);
  }
}
