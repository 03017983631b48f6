package org.failoverdashboard.regions.api.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatroniApiTest {
  private static Node nodeAt(String host) {
    HostPort address = new HostPort(host, 5432);
    return new Node(
        new NodeId(new UUID(0, 1)), "n1", "here", address, address, Promotion.ALLOWED, 0, false);
  }

  @Test
  void substitutesHostOfEachNode() {
    PatroniApi api = PatroniApi.parse("https://{host}:8008").orElseThrow();

    assertThat(api.of(nodeAt("10.1.0.4"), "/cluster")).hasToString("https://10.1.0.4:8008/cluster");
    assertThat(api.of(nodeAt("fd00::4"), "/cluster")).hasToString("https://[fd00::4]:8008/cluster");
  }

  /** No request could be made to it. */
  @Test
  void rejectsHostsThatAreInvalidInHttpUrls() {
    PatroniApi api = PatroniApi.parse("http://op:x@{host}:8008").orElseThrow();

    assertThat(List.of("db-1.example.com", "db1", "10.1.0.4", "fd00::4"))
        .allMatch(api::isValidHost);
    assertThat(List.of("pg_1", "pg.1")).noneMatch(api::isValidHost);
  }

  /** Special characters in a password need no escaping. */
  @Test
  void keepsPasswordVerbatimAndNeverDisplaysIt() {
    PatroniApi api = PatroniApi.parse("http://op:a:b@c/%d?@{host}:8008/").orElseThrow();

    assertThat(api).isEqualTo(new PatroniApi(false, 8008, "op", "a:b@c/%d?"));
    assertThat(api.displayAddress()).isEqualTo("http://op@{host}:8008").isEqualTo(api.toString());
    assertThat(PatroniApi.parse(api.displayAddress())).contains(api.with(null));
  }

  /** Otherwise any user who may add a node could obtain the password. */
  @Test
  void passwordAppliesOnlyToItsOriginalHosts() {
    PatroniApi api =
        new PatroniApi(true, 8008, "op", null)
            .withSecret(PatroniApi.secret(List.of("10.1.0.4", "10.1.0.5"), "a b\nc"));

    assertThat(api.password()).isEqualTo("a b\nc");
    assertThat(api.trusts(nodeAt("10.1.0.5"))).isTrue();
    assertThat(api.trusts(nodeAt("10.1.0.6"))).isFalse();
    assertThat(new PatroniApi(true, 8008, null, null).trusts(nodeAt("10.1.0.6"))).isTrue();
  }

  /** By a host of its own, or a path, the program would ask at other doors. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://example.com:8008",
        "https://{host}.example.com:8008",
        "https://{host}@example.com:8008",
        "https://{host}:8008/config",
        "https://{host}:99999",
        "https://{host}",
        "ftp://{host}:8008",
        "{host}:8008",
        "https://op:\r\nx@{host}:8008"
      })
  void rejectsInvalidAddresses(String text) {
    assertThat(PatroniApi.parse(text)).isEmpty();
  }
}
