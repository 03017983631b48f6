package org.failoverdashboard.failover.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostAccessTest {
  private static final String HOST_KEY = "ssh-ed25519 " + "A".repeat(68);

  @ParameterizedTest
  @ValueSource(strings = {"", "-oProxyCommand=id", "a b", "a\n", "$(id)"})
  void rejectsUserNamesThatLookLikeSshOptions(String user) {
    assertThatThrownBy(() -> HostAccess.of(user, 22, List.of(HOST_KEY)))
        .isInstanceOf(InvalidInputException.class);
  }

  @Test
  void requiresExactlyOneHostKeyPerEntry() {
    assertThat(HostAccess.of("postgres", 22, List.of(HOST_KEY)).hostKeys())
        .containsExactly(HOST_KEY);
    assertThatThrownBy(() -> HostAccess.of("postgres", 22, List.of(HOST_KEY + "\n* " + HOST_KEY)))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> HostAccess.of("postgres", 22, List.of()))
        .isInstanceOf(InvalidInputException.class);
  }
}
