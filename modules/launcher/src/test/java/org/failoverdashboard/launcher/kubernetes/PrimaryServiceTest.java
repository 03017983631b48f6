package org.failoverdashboard.launcher.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrimaryServiceTest {
  @ParameterizedTest
  @CsvSource({"IPv4, 203.0.113.4", "IPv6, 2001:db8::4"})
  void choosesAddressMatchingServicesIpFamily(String family, String expected) {
    ObjectNode service = PrimaryService.create("postgres-billing");
    service.withObject("spec").withArray("ipFamilies").add(family);
    List<InetAddress> addresses =
        List.of(InetAddress.ofLiteral("2001:db8::4"), InetAddress.ofLiteral("203.0.113.4"));
    assertThat(PrimaryService.chooseAddress(service, addresses))
        .isEqualTo(InetAddress.ofLiteral(expected));
  }

  @Test
  void shortensOnlyNamesThatKubernetesWouldReject() {
    String longestName = "a".repeat(54);
    assertThat(PrimaryService.name(longestName)).isEqualTo("postgres-" + longestName);
    assertThat(PrimaryService.name(longestName + "1"))
        .matches("postgres-a{45}-[0-9a-f]{8}")
        .isNotEqualTo(PrimaryService.name(longestName + "2"));
  }
}
