package org.failoverdashboard.regions.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeAddressAllowlistTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "169.254.169.254",
        "169.254.0.1",
        "0.0.0.0",
        "224.0.0.1",
        "fe80::1",
        "fd00:ec2::254",
        "100.100.100.200",
        "168.63.129.16"
      })
  void rejectsForbiddenAddresses(String host) {
    assertThat(new NodeAddressAllowlist(List.of()).rejectionReason(host))
        .get()
        .asString()
        .contains("metadata addresses are not allowed");
    assertThat(new NodeAddressAllowlist(List.of("0.0.0.0/0", "::/0")).rejectionReason(host))
        .isPresent();
  }

  @Test
  void emptyAllowlistAllowsAllNonForbiddenAddresses() {
    NodeAddressAllowlist emptyAllowlist = new NodeAddressAllowlist(List.of());

    assertThat(emptyAllowlist.rejectionReason("10.1.2.3")).isEmpty();
    assertThat(emptyAllowlist.rejectionReason("127.0.0.1")).isEmpty();
    assertThat(emptyAllowlist.rejectionReason("no-such-host.invalid")).isEmpty();
  }

  @Test
  void allowsOnlyListedAddresses() {
    NodeAddressAllowlist allowlist =
        new NodeAddressAllowlist(List.of("10.0.0.0/8", " 192.168.7.0/25", "localhost"));

    assertThat(allowlist.rejectionReason("10.255.0.1")).isEmpty();
    assertThat(allowlist.rejectionReason("192.168.7.127")).isEmpty();
    assertThat(allowlist.rejectionReason("LOCALHOST")).isEmpty();
    assertThat(allowlist.rejectionReason("192.168.7.128"))
        .get()
        .asString()
        .contains("FAILOVER_NODES_ALLOWED");
    assertThat(allowlist.rejectionReason("11.0.0.1")).isPresent();
    assertThat(allowlist.rejectionReason("127.0.0.1")).isPresent();
    assertThat(allowlist.rejectionReason("no-such-host.invalid")).isPresent();
  }

  @Test
  void rejectsInvalidAllowlist() {
    assertThatThrownBy(() -> new NodeAddressAllowlist(List.of("10.0.0.0/40")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
