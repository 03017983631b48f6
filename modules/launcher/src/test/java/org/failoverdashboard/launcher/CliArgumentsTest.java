package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CliArgumentsTest {
  private static final Set<String> KNOWN_OPTIONS = Set.of("runs", "sync");

  @Test
  void separatesPositionalsFromOptions() {
    CliArguments parsed =
        CliArguments.parse(List.of("failover", "--runs", "5", "now"), KNOWN_OPTIONS);

    assertThat(parsed.words()).containsExactly("failover", "now");
    assertThat(parsed.count("runs", 20)).isEqualTo(5);
  }

  @Test
  void usesDefaultsForOmittedOptions() {
    CliArguments parsed = CliArguments.parse(List.of(), KNOWN_OPTIONS);

    assertThat(parsed.count("runs", 20)).isEqualTo(20);
    assertThat(parsed.isOn("sync", true)).isTrue();
  }

  @Test
  void rejectsUnknownOptionByName() {
    assertThatThrownBy(() -> CliArguments.parse(List.of("--speed", "9"), KNOWN_OPTIONS))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("--speed");
  }

  @Test
  void rejectsOptionWithoutValue() {
    assertThatThrownBy(() -> CliArguments.parse(List.of("--runs"), KNOWN_OPTIONS))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("--runs needs a value");
  }

  @Test
  void rejectsInvalidCountOrSwitchValue() {
    CliArguments parsed =
        CliArguments.parse(List.of("--runs", "0", "--sync", "maybe"), KNOWN_OPTIONS);

    assertThatThrownBy(() -> parsed.count("runs", 20)).hasMessageContaining("not 0");
    assertThatThrownBy(() -> parsed.isOn("sync", true)).hasMessageContaining("not maybe");
  }

  @Test
  void parsesSettingsGivenAsNameValuePairs() {
    Set<String> knownOptions = Set.of("set");

    assertThat(CliArguments.parse(List.of(), knownOptions).settings("set")).isEmpty();
    assertThat(CliArguments.parse(List.of("--set", "a=1, b=x=y"), knownOptions).settings("set"))
        .containsExactly(entry("a", "1"), entry("b", "x=y"));
    assertThatThrownBy(
            () -> CliArguments.parse(List.of("--set", "a=1,b"), knownOptions).settings("set"))
        .hasMessageContaining("NAME=VALUE");
  }

  @Test
  void acceptsOnlySupportedWalSegmentSizes() {
    assertThat(walSegment("32")).isEqualTo(32);
    assertThatThrownBy(() -> walSegment("3")).hasMessageContaining("not 3");
    assertThatThrownBy(() -> walSegment("64")).hasMessageContaining("not 64");
  }

  private static int walSegment(String megabytes) {
    Set<String> knownOptions = Set.of("wal-segment-mb");
    return CliArguments.parse(List.of("--wal-segment-mb", megabytes), knownOptions).walSegment(16);
  }
}
