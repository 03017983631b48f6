package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.execute;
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
@Tag("slow")
final class WalSenderBlockerIT extends OldPrimary {
  /** Whether the program has every place for receivers of WAL there. */
  private static final String ALL_TAKEN =
      """
      select count(*) = current_setting('max_wal_senders')::int from pg_stat_activity
      where backend_type = 'walsender' and application_name = 'failover-dashboard'
      """;

  /** What it wrote since would keep a standby from following the new primary. */
  @Test
  void replacedPrimarySendsNoWal() throws Exception {
    try (Connection standby = receiver();
        Statement statement = standby.createStatement()) {
      statement.execute("IDENTIFY_SYSTEM");

      while (ask(old, ALL_TAKEN).equals("f")) {
        servers.fencePermanently(node(old));
      }

      assertThat(refusal()).contains("max_wal_senders");
      assertThatThrownBy(() -> statement.execute("IDENTIFY_SYSTEM"))
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  void releasesBlockedWalSenders() throws Exception {
    WalSenderBlocker walSenderBlocker =
        new WalSenderBlocker(connections, Thread.ofVirtual().factory());
    while (ask(old, ALL_TAKEN).equals("f")) {
      walSenderBlocker.block(node(old));
      time.sleep(Duration.ofMillis(100));
    }
    walSenderBlocker.releaseAllExcept(Set.of(node(old).id()));
    assertThat(refusal()).contains("max_wal_senders");

    walSenderBlocker.releaseAllExcept(Set.of());

    while (!refusal().isEmpty()) {
      time.sleep(Duration.ofMillis(20));
    }
  }

  /** Its host lost its power, and the server has not noticed. */
  @Test
  void unblocksSendersOfFailedInstanceOnPublishedPrimary() throws Exception {
    WalSenderBlocker vanished = new WalSenderBlocker(connections, Thread.ofVirtual().factory());
    while (ask(old, ALL_TAKEN).equals("f")) {
      vanished.block(node(old));
      time.sleep(Duration.ofMillis(100));
    }

    new WalSenderBlocker(connections, Thread.ofVirtual().factory()).unblock(node(old));

    while (!refusal().isEmpty()) {
      time.sleep(Duration.ofMillis(20));
    }
  }

  @Test
  void reservesHalfOfConnectionLimitForMonitoring() throws Exception {
    execute(
        old,
        "create role few login replication connection limit 19 password 'x'",
        "grant pg_monitor, pg_signal_backend to few");
    try (LabServers.Connections limited = new LabServers.Connections("few", "x")) {
      WalSenderBlocker walSenderBlocker =
          new WalSenderBlocker(limited, FakeLeaderInstance::inPlace);
      walSenderBlocker.block(node(old));
      assertThat(refusal()).as("ten places of 19 sessions").isEmpty();

      execute(old, "alter role few connection limit 20");
      walSenderBlocker.block(node(old));
      assertThat(ask(old, ALL_TAKEN)).isEqualTo("t");
      walSenderBlocker.releaseAllExcept(Set.of());
    }
  }

  /** Why no receiver is let in; empty when one is. */
  private String refusal() {
    try {
      receiver().close();
      return "";
    } catch (SQLException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  private Connection receiver() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s/postgres?%s".formatted(old.address(), LabServers.AS_RECEIVER),
        cluster.observer().user(),
        cluster.observer().password());
  }
}
