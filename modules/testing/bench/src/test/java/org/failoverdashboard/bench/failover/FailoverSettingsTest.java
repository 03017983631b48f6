package org.failoverdashboard.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.launcher.LauncherException;
import org.junit.jupiter.api.Test;

final class FailoverSettingsTest {
  @Test
  void onlyNetworkFaultsNeedProxies() {
    assertThat(settings("--scenario", "kill,hang,switchover").proxies()).isFalse();
    assertThat(settings("--scenario", "kill,partition").proxies()).isTrue();
    assertThat(settings("--latency", "on").proxies()).isTrue();
    assertThat(settings("--proxies", "on").proxies()).isTrue();
  }

  @Test
  void rejectsPartitionWithoutProxies() {
    assertThatThrownBy(() -> settings("--scenario", "partition", "--proxies", "off"))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining("--proxies");
  }

  @Test
  void parsesServerSettings() {
    assertThat(settings().server()).isEmpty();
    assertThat(settings("--set", "a=1, b=x=y").server()).isEqualTo(Map.of("a", "1", "b", "x=y"));
    assertThatThrownBy(() -> settings("--set", "a=1,b")).hasMessageContaining("NAME=VALUE");
  }

  private static FailoverSettings settings(String... arguments) {
    return FailoverSettings.parse(List.of(arguments));
  }
}
