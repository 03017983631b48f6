package org.failoverdashboard.common.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.network.ServerTls.Mode;
import org.junit.jupiter.api.Test;

class ServerTlsTest {
  @Test
  void passesTrustSettingsToDriver() {
    assertThat(driverProperties(Optional.of("Verify-Full "), Optional.of("/etc/ca.pem")))
        .containsEntry("sslmode", "verify-full")
        .containsEntry("sslrootcert", "/etc/ca.pem");
    assertThat(driverProperties(Optional.of("verify-full"), Optional.empty()))
        .as("without a file those that Java knows count")
        .containsEntry("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory")
        .doesNotContainKey("sslrootcert");
    assertThat(driverProperties(Optional.empty(), Optional.of(" "))).containsOnlyKeys("sslmode");
  }

  @Test
  void sslModeDefaultsToPrefer() {
    assertThat(ServerTls.of("FAILOVER_NODES", Optional.empty(), Optional.empty()))
        .isEqualTo(ServerTls.PREFERRED)
        .extracting(ServerTls::mode)
        .isEqualTo(Mode.PREFER);
  }

  @Test
  void rejectsInvalidSettingsWithRemedy() {
    assertThatThrownBy(
            () -> ServerTls.of("FAILOVER_NODES", Optional.of("verify_full"), Optional.empty()))
        .hasMessage(
            "FAILOVER_NODES_TLS \"verify_full\" is not one of disable, allow, prefer, require, verify-ca, verify-full");
    assertThatThrownBy(
            () -> ServerTls.of("FAILOVER_NODES", Optional.empty(), Optional.of("/etc/ca.pem")))
        .hasMessageContaining("set FAILOVER_NODES_TLS to verify-full");
  }

  private static Map<String, String> driverProperties(
      Optional<String> mode, Optional<String> file) {
    return ServerTls.of("FAILOVER_NODES", mode, file).properties();
  }
}
