package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.junit.jupiter.api.Test;

class SetupAccountsTest {
  private static String role(String name, String password, boolean createdBySetup) {
    return "role\t%s\t%s\tf\t%s"
        .formatted(
            name, DatabaseRole.create(name, password).passwordHash(), createdBySetup ? "t" : "");
  }

  private static SetupAccounts accounts(List<String> passwords, String... report) {
    HostPort address = new HostPort("db1", 5432);
    ClusterLayout.Member primary =
        new ClusterLayout.Member(
            "db1",
            address,
            address,
            List.of(),
            new HostReport(String.join("\n", report) + "\nversion\t15"),
            false,
            false);
    return new SetupAccounts(
        new ClusterLayout("orders", MissingNode.getInstance(), List.of(primary)),
        "failover",
        passwords);
  }

  @Test
  void neverChangesThePasswordOfAnExistingRole() {
    String existingRole = role("failover", "secret", false);

    assertThatThrownBy(() -> accounts(List.of("wrong"), existingRole))
        .hasMessageContaining("--password-file");
    assertThat(accounts(List.of("secret"), existingRole).sql())
        .doesNotContain("\"failover\" PASSWORD");
  }

  @Test
  void resetsLostPasswordOfManagedRoleWithoutSendingPlaintext() {
    SetupAccounts accounts = accounts(List.of(), role("failover_rewind", "lost", true));

    assertThat(accounts.sql())
        .contains("\"failover_rewind\" PASSWORD 'SCRAM")
        .doesNotContain(accounts.rewind.password());
  }

  @Test
  void findsEscapedPasswordMatchingMd5HashAmongOutdatedPasswords() {
    SetupAccounts accounts =
        accounts(
            List.of(),
            "role\tcopier\tmd51d09e23a11e232739fb9290555cc83eb\tf\t",
            "primary_conninfo\tuser=copier password=outdated",
            "password_line\t*:*:*:copier:a\\:b\\\\c");

    assertThat(accounts.replicationAccounts)
        .extracting(SetupAccounts.Account::password)
        .containsExactly("a:b\\c");
    assertThat(accounts.sql()).doesNotContain("copier");
  }

  @Test
  void createsDedicatedReplicationRoleIfNoPasswordIsKnown() {
    SetupAccounts accounts =
        accounts(
            List.of(),
            role("copier", "unknown", false),
            "primary_conninfo\tuser=copier sslmode=verify-full");

    assertThat(accounts.replicationAccounts.getFirst().role().name())
        .isEqualTo("failover_replicator");
    assertThat(accounts.replicationAccounts.getFirst().tls())
        .containsEntry("sslmode", "verify-full");
    assertThat(accounts.warnings).hasSize(1);
  }

  @Test
  void setupRequiresSuperuserBeforePostgres15() {
    assertThatThrownBy(() -> accounts(List.of(), "version\t14"))
        .hasMessageContaining("needs a superuser");
  }
}
