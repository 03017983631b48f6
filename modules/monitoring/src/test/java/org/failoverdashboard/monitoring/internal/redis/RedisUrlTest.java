package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.failoverdashboard.monitoring.internal.redis.RedisUrl.Topology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedisUrlTest {
  @Test
  void parsesSingleServer() {
    RedisUrl url = RedisUrl.parse("redis://[::1]:6380");

    assertThat(url.topology()).isEqualTo(Topology.SINGLE);
    assertThat(url.addresses()).containsExactly("redis://[::1]:6380");
    assertThat(url.user()).isNull();
    assertThat(url.password()).isNull();
  }

  @Test
  void parsesPasswordWithoutUser() {
    RedisUrl url = RedisUrl.parse("redis://:s%40cret%3A@localhost:6379");

    assertThat(url.user()).isNull();
    assertThat(url.password()).isEqualTo("s@cret:");
  }

  /** As redis-cli does. */
  @Test
  void keepsPlusSignInPasswordAndParsesDatabaseNumber() {
    RedisUrl url = RedisUrl.parse("redis://:a+b%2Bc@localhost/2");

    assertThat(url.password()).isEqualTo("a+b+c");
    assertThat(url.database()).isEqualTo(2);
    assertThat(RedisUrl.parse("redis://localhost/").database()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis://:sec/ret@localhost", "redis://:sec?ret@localhost"})
  void explainsHowToEncodeReservedCharactersInPassword(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RedisUrl.parse(text))
        .withMessageContaining("write %2F")
        .satisfies(failure -> assertThat(failure.getMessage()).doesNotContain("sec"));
  }

  @Test
  void parsesUserAndPassword() {
    RedisUrl url = RedisUrl.parse("redis://dashboard:secret@localhost");

    assertThat(url.user()).isEqualTo("dashboard");
    assertThat(url.password()).isEqualTo("secret");
    assertThat(url.addresses()).containsExactly("redis://localhost:6379");
  }

  @Test
  void redissSchemeEnablesTls() {
    assertThat(RedisUrl.parse("rediss://localhost").addresses())
        .containsExactly("rediss://localhost:6379");
  }

  @Test
  void parsesSentinelLoginTogetherWithTls() {
    RedisUrl url =
        RedisUrl.parse("sentinel://:pw@s1/main?sentinel_user=ops&tls=true&sentinel_password=a%26b");

    assertThat(url.tls()).isTrue();
    assertThat(url.password()).isEqualTo("pw");
    assertThat(url.sentinelUser()).isEqualTo("ops");
    assertThat(url.sentinelPassword()).isEqualTo("a&b");
    assertThat(url.toString()).doesNotContain("a&b");
  }

  @Test
  void parsesUrlWithSentinelAddresses() {
    RedisUrl url = RedisUrl.parse("sentinel://:pw@s1:26380,s2/main");

    assertThat(url.topology()).isEqualTo(Topology.SENTINEL);
    assertThat(url.addresses()).containsExactly("redis://s1:26380", "redis://s2:26379");
    assertThat(url.master()).isEqualTo("main");
    assertThat(url.password()).isEqualTo("pw");
  }

  @Test
  void parsesClusterWithTls() {
    RedisUrl url = RedisUrl.parse("cluster://c1:7001,c2:7002?tls=true");

    assertThat(url.topology()).isEqualTo(Topology.CLUSTER);
    assertThat(url.addresses()).containsExactly("rediss://c1:7001", "rediss://c2:7002");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "localhost:6379",
        "http://localhost",
        "redis:localhost",
        "redis://:secret@",
        "redis://:secret",
        "redis://:secret@localhost/main",
        "cluster://:secret@c1/1",
        "redis://:secret@localhost:port",
        "redis://:secret@localhost:70000",
        "redis://:secret@a:1,b:2",
        "sentinel://:secret@s1:26379",
        "cluster://:secret@c1,,c2",
        "redis://:secret @localhost"
      })
  void rejectsInvalidUrlWithoutRevealingPassword(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RedisUrl.parse(text))
        .withMessageStartingWith("FAILOVER_REDIS_URL ")
        .withMessageContaining("it should look like")
        .satisfies(failure -> assertThat(failure.getMessage()).doesNotContain("secret"));
  }

  @Test
  void toStringOmitsPassword() {
    assertThat(RedisUrl.parse("redis://:secret@localhost").toString()).doesNotContain("secret");
  }
}
