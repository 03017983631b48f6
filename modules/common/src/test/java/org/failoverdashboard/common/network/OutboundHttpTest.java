package org.failoverdashboard.common.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutboundHttpTest {
  @ParameterizedTest
  @CsvSource({
    "example.com, EXAMPLE.com, false",
    ".example.com, a.example.com, false",
    "*.example.com, a.b.example.com, false",
    "example.com, notexample.com, true",
    "'other, 10.0.0.0/8,', 10.1.2.3, false",
    "10.0.0.0/8, example.com, true",
    "10.0.0.1, 10.0.0.11, true",
    "::1, [::1], false",
    "'', localhost, true"
  })
  void bypassesProxyForHostsInNoProxyList(String noProxy, String host, boolean proxied) {
    assertThat(
            OutboundHttp.parse("http://proxy:3128/", noProxy)
                .usesProxy(URI.create("https://" + host + ":8443/hook")))
        .isEqualTo(proxied);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy:3128",
        "http://proxy",
        "https://proxy:3128",
        "http://proxy:99999",
        "http://proxy:80/proxy.pac",
        "http://ann:s3cret word@proxy:1",
        "http://ann:s3cret@x@proxy:1"
      })
  void rejectsInvalidProxyWithoutShowingPassword(String proxy) {
    assertThatThrownBy(() -> OutboundHttp.parse(proxy, ""))
        .hasMessageStartingWith("FAILOVER_ALERTS_PROXY must")
        .hasMessageNotContaining("s3cret")
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(strings = {"host:80", "10.0.0.0/40", "http://host", "a b"})
  void rejectsInvalidNoProxyEntry(String entry) {
    assertThatThrownBy(() -> OutboundHttp.parse("", entry))
        .hasMessageContainingAll("FAILOVER_ALERTS_NO_PROXY", entry);
  }
}
