package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.access.api.ApiKey;
import org.junit.jupiter.api.Test;

class PrincipalChainTest {
  @Test
  void chainIncludesTheKeyCreator() {
    assertThat(
            PrincipalChain.principalsBehind(
                "deploy", List.of(key("deploy", "ann"), key("other", "bob"))))
        .containsExactlyInAnyOrder("deploy", "ann");
  }

  @Test
  void chainFollowsKeysCreatedByKeys() {
    List<ApiKey> keys = List.of(key("deploy", "maker"), key("maker", "ann"), key("ann", "maker"));

    assertThat(PrincipalChain.principalsBehind("deploy", keys))
        .containsExactlyInAnyOrder("deploy", "maker", "ann");
  }

  @Test
  void chainOfDeletedApiKeyContainsOnlyThatKey() {
    assertThat(PrincipalChain.principalsBehind("gone", List.of())).containsExactly("gone");
  }

  private static ApiKey key(String name, String createdBy) {
    Instant createdAt = Instant.EPOCH;
    return new ApiKey(
        new UUID(0, 1),
        name,
        "fdk_",
        List.of(),
        createdAt,
        createdBy,
        createdAt.plusSeconds(1),
        null);
  }
}
