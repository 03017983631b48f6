package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OperatorSshTest {
  @Test
  void recognizesThePasswordRequestsOfBothSudoImplementations() {
    assertThat(
            List.of(
                "sudo: a password is required",
                "Welcome\nsudo-rs: interactive authentication is required",
                "sudo: interactive authentication is required"))
        .allMatch(OperatorSsh::needsSudoPassword);
    assertThat(
            OperatorSsh.needsSudoPassword("The rule has no effect (sudo: a password is required)."))
        .isFalse();
  }

  @Test
  void readsAliasesButNotPatternsOrOptions() {
    assertThat(
            SshAliases.parse(
                "Host pg1 \"pg2\" 10.* !pg4 -oX # pg5\n  HostName db1\n host=pg3\n#Host pg6"))
        .containsExactly("pg1", "pg2", "pg3");
  }
}
