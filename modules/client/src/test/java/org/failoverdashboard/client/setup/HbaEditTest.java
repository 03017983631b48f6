package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HbaEditTest {
  private static final String OWN_ROLES =
      """
      # BEGIN failover setup: own roles
      host all failover 10.0.0.9/32 scram-sha-256
      # END failover setup: own roles
      """;

  private static String edit(String file, List<String> added, List<String> removed) {
    String content = Base64.getEncoder().encodeToString(file.getBytes(ISO_8859_1));
    return new String(
        Base64.getDecoder().decode(new HbaEdit(added, removed).applyTo(content).content()),
        ISO_8859_1);
  }

  @Test
  void admissionFollowsTheUsersRejectionsButPrecedesAFinalRejectionOfEveryone() {
    String file = "host all intern all reject\nhost all all all reject\n";

    assertThat(edit(file, List.of("host all all 10.5.0.0/24 md5"), List.of()))
        .isEqualTo(
            "host all intern all reject\nhost all all 10.5.0.0/24 md5\nhost all all all reject\n");
  }

  @Test
  void rejectionPrecedesTheUsersEntriesButNotThoseOfSetup() {
    assertThat(
            edit(
                OWN_ROLES + "host all all all md5\n",
                List.of("host all intern all reject"),
                List.of()))
        .isEqualTo(OWN_ROLES + "host all intern all reject\nhost all all all md5\n");
  }

  @Test
  void ignoresSpacingCommentsAndLineEndsAndKeepsOtherBytes() {
    String file = "# München\r\nhost\tall  \"a b\"   all md5 # old\r\nlocal all all peer";

    assertThat(edit(file, List.of("local  all all peer"), List.of())).isEqualTo(file);
    assertThat(edit(file, List.of(), List.of("host all \"a b\" all md5")))
        .isEqualTo("# München\r\nlocal all all peer\n");
  }

  @Test
  void refusesToRemoveAnEntryOfSetup() {
    assertThatThrownBy(() ->
            edit(OWN_ROLES, List.of(), List.of("host all failover 10.0.0.9/32 scram-sha-256")))
        .hasMessageContaining("Setup maintains");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# comment",
        "include other.conf",
        "host all all all md5\nlocal all all trust",
        "host all \\"
      })
  void refusesAnythingButOneEntry(String line) {
    assertThatThrownBy(() -> new HbaEdit(List.of(line), List.of()))
        .hasMessageContaining("must be one line");
  }

  @Test
  void descriptionOmitsTheOptions() {
    assertThat(
            new HbaEdit(
                    List.of("host all all all ldap ldapbindpasswd=secret ldapserver=a"), List.of())
                .describe())
        .containsExactly("Add the entry host all all all ldap");
  }
}
