package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LabServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server whose places for receivers of WAL are taken feeds no standby. */
@Tag("operations")
final class WalSenderBlockerIT extends OldPrimary {
  /** Whether the program has every place for receivers of WAL there. */
  private static final String ALL_SENDERS_USED_SQL =
      """
      select count(*) = current_setting('max_wal_senders')::int from pg_stat_activity
      where backend_type = 'walsender' and application_name = 'failover-dashboard'
      """;

  /** What it wrote since would keep a standby from following the new primary. */
  @Test
  void replacedPrimarySendsNoWal() throws Exception {
    try (Connection standby = connectAsReceiver();
        Statement statement = standby.createStatement()) {
      statement.execute("IDENTIFY_SYSTEM");

      while (queryValue(oldPrimary, ALL_SENDERS_USED_SQL).equals("f")) {
        servers.fencePermanently(node(oldPrimary));
      }

      assertThat(receiverConnectError()).contains("max_wal_senders");
      assertThatThrownBy(() -> statement.execute("IDENTIFY_SYSTEM"))
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  void releasesBlockedWalSenders() throws Exception {
    WalSenderBlocker walSenderBlocker =
        new WalSenderBlocker(connections, Thread.ofVirtual().factory());
    while (queryValue(oldPrimary, ALL_SENDERS_USED_SQL).equals("f")) {
      walSenderBlocker.block(node(oldPrimary));
      time.sleep(Duration.ofMillis(100));
    }
    walSenderBlocker.releaseAllExcept(Set.of(node(oldPrimary).id()));
    assertThat(receiverConnectError()).contains("max_wal_senders");

    walSenderBlocker.releaseAllExcept(Set.of());

    while (!receiverConnectError().isEmpty()) {
      time.sleep(Duration.ofMillis(20));
    }
  }

  /** Its host lost its power, and the server has not noticed. */
  @Test
  void unblocksWalSendersLeftBlockedByFailedInstance() throws Exception {
    WalSenderBlocker failedInstanceBlocker =
        new WalSenderBlocker(connections, Thread.ofVirtual().factory());
    while (queryValue(oldPrimary, ALL_SENDERS_USED_SQL).equals("f")) {
      failedInstanceBlocker.block(node(oldPrimary));
      time.sleep(Duration.ofMillis(100));
    }

    new WalSenderBlocker(connections, Thread.ofVirtual().factory()).unblock(node(oldPrimary));

    while (!receiverConnectError().isEmpty()) {
      time.sleep(Duration.ofMillis(20));
    }
  }

  @Test
  void reservesHalfOfConnectionLimitForMonitoring() throws Exception {
    execute(
        oldPrimary,
        "create role few login replication connection limit 19 password 'x'",
        "grant pg_monitor, pg_signal_backend to few");
    try (LabServers.Connections limitedConnections = new LabServers.Connections("few", "x")) {
      WalSenderBlocker walSenderBlocker =
          new WalSenderBlocker(limitedConnections, FakeLeaderInstance::sameThreadRunner);
      walSenderBlocker.block(node(oldPrimary));
      assertThat(receiverConnectError()).as("ten places of 19 sessions").isEmpty();

      execute(oldPrimary, "alter role few connection limit 20");
      walSenderBlocker.block(node(oldPrimary));
      assertThat(queryValue(oldPrimary, ALL_SENDERS_USED_SQL)).isEqualTo("t");
      walSenderBlocker.releaseAllExcept(Set.of());
    }
  }

  /** Why no receiver is let in; empty when one is. */
  private String receiverConnectError() {
    try {
      connectAsReceiver().close();
      return "";
    } catch (SQLException failure) {
      return String.valueOf(failure.getMessage());
    }
  }

  private Connection connectAsReceiver() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s/postgres?%s"
            .formatted(oldPrimary.address(), LabServers.REPLICATION_URL_PARAMETERS),
        cluster.dashboardRole().user(),
        cluster.dashboardRole().password());
  }
}
