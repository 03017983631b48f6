package org.failoverdashboard.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.launcher.LauncherException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Option;

final class BenchOptionsTest {
  static final class Options {
    @Option(names = "--runs")
    int runs = 20;

    @Option(names = "--settle")
    Optional<Duration> settle = Optional.empty();

    @Option(names = "--sync")
    OnOff sync = OnOff.ON;
  }

  @Test
  void keepsDefaultsOfOmittedOptions() {
    Options options = parse("--settle 5 --sync off");

    assertThat(options.runs).isEqualTo(20);
    assertThat(options.settle).contains(Duration.ofSeconds(5));
    assertThat(options.sync).isEqualTo(OnOff.OFF);
    assertThat(parse("--runs 3").settle).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "--speed 9, Unknown option",
    "--runs, Missing required parameter",
    "--runs 0, not a positive integer",
    "--runs 99999999999, not a positive integer",
    "--settle soon, not a positive integer",
    "--sync maybe, maybe",
    "now, now"
  })
  void rejectsInvalidArguments(String arguments, String message) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining(message);
  }

  private static Options parse(String arguments) {
    return BenchOptions.parse(new Options(), List.of(arguments.split(" ", -1)));
  }
}
