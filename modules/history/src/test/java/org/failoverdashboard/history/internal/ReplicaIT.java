package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.api.incidents.HistoryReadSource.ReadSourceStatus;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.internal.HistoryDatabase.Standby;
import org.failoverdashboard.history.internal.audit.JdbcAuditLog;
import org.failoverdashboard.history.internal.charts.ReplicaRoutingDataSource;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Reading from a real standby, and from the primary where that is better. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("storage")
class ReplicaIT {
  private static final Time TIME = new SystemTime();
  private static final Duration MAX_LAG = Duration.ofMillis(1_500);

  private final TestEvents events = new TestEvents();
  private HistoryDatabase controlDatabase;
  private Standby standby;
  private ReplicaRoutingDataSource source;

  @BeforeAll
  void startServers(@TempDir Path directory) throws Exception {
    controlDatabase = new HistoryDatabase(directory);
    standby = controlDatabase.createStandby(directory);
  }

  @AfterAll
  void stopServers() {
    standby.close();
    controlDatabase.close();
  }

  @BeforeEach
  void createSource() {
    source =
        new ReplicaRoutingDataSource(
            controlDatabase.dataSource(), standby.dataSource(), MAX_LAG, TIME);
  }

  @Test
  void readsAuditFromReplicaAndReportsLag() throws Exception {
    DomainEvent pauseEvent = pauseEvent("a new kernel");
    new EventAppender(controlDatabase.dataSource()).append(List.of(EventContent.of(pauseEvent)));
    awaitReplica();

    AuditQuery query = new AuditQuery(null, null, null, null, AuditQuery.words("kernel"));
    JdbcAuditLog audit = new JdbcAuditLog(source);
    RecordingInstance.await(() -> !audit.page(query, null, 5).isEmpty());
    assertThat(isStandby()).isTrue();
    assertThat(currentReadSource().behind()).isLessThan(MAX_LAG);
    assertThat(currentReadSource().why()).isEmpty();
  }

  @Test
  void idlePrimaryDoesNotMakeReplicaStale() throws Exception {
    awaitReplica();
    long startNanos = TIME.nanoTime();
    RecordingInstance.await(() -> TIME.nanoTime() - startNanos > MAX_LAG.multipliedBy(2).toNanos());
    source.check();

    assertThat(currentReadSource().replica()).isTrue();
    assertThat(currentReadSource().behind()).isLessThan(MAX_LAG);
  }

  @Test
  void skipsLaggingReplicaUntilItCatchesUp() throws Exception {
    awaitReplica();
    standby.execute("select pg_wal_replay_pause()");
    try {
      controlDatabase.execute("create table written_meanwhile ()");
      RecordingInstance.await(() -> {
        source.check();
        return !currentReadSource().replica();
      });
      assertThat(currentReadSource().why()).contains("the replica is ", " s behind");
      assertThat(isStandby()).isFalse();
    } finally {
      standby.execute("select pg_wal_replay_resume()");
      controlDatabase.execute("drop table written_meanwhile");
    }
    awaitReplica();
    assertThat(isStandby()).isTrue();
  }

  @Test
  void replicaCountsAsStaleWhenLagChecksStop() throws Exception {
    awaitReplica();

    RecordingInstance.await(() -> !currentReadSource().replica());
    assertThat(isStandby()).isFalse();
  }

  @Test
  void fallsBackToPrimaryUntilReplicaReturns() throws Exception {
    awaitReplica();
    standby.kill();
    try {
      assertThat(isStandby()).as("before anybody looked").isFalse();
      source.check();
      assertThat(currentReadSource().replica()).isFalse();
      assertThat(currentReadSource().why()).contains("cannot be used");
    } finally {
      standby.start();
    }
    awaitReplica();
    assertThat(isStandby()).isTrue();
  }

  @Test
  void usesLaggingReplicaWhenPrimaryIsUnavailable() throws Exception {
    awaitReplica();
    controlDatabase.kill();
    try {
      RecordingInstance.await(() -> {
        source.check();
        return !currentReadSource().why().isEmpty();
      });
      assertThat(isStandby()).isTrue();
      assertThat(currentReadSource().replica()).isTrue();
      assertThat(currentReadSource().behind()).isGreaterThan(MAX_LAG);
      assertThat(currentReadSource().why()).contains("the primary is unavailable");
    } finally {
      controlDatabase.start();
    }
    awaitReplica();
  }

  @Test
  void ignoresReplicaThatIsNotAStandby() throws SQLException {
    source =
        new ReplicaRoutingDataSource(
            controlDatabase.dataSource(), controlDatabase.dataSource(), MAX_LAG, TIME);
    source.check();

    assertThat(currentReadSource().replica()).isFalse();
    assertThat(currentReadSource().why()).contains("it is not a standby");
  }

  @Test
  void reportsNoReadSourceWithoutConfiguredReplica() {
    source = new ReplicaRoutingDataSource(controlDatabase.dataSource(), null, MAX_LAG, TIME);
    source.check();

    assertThat(source.current()).isEmpty();
    assertThat(isStandby()).isFalse();
  }

  private void awaitReplica() throws InterruptedException {
    RecordingInstance.await(() -> {
      source.check();
      return currentReadSource().replica() && currentReadSource().why().isEmpty();
    });
  }

  private ReadSourceStatus currentReadSource() {
    return source.current().orElseThrow();
  }

  private boolean isStandby() {
    return SqlClient.on(source).holds("select pg_is_in_recovery()");
  }

  private DomainEvent pauseEvent(String reason) {
    DomainEvent event = events.userEvent("ann", "cluster.paused", reason, Map.of());
    return with(event, DomainEvent::at, TIME.now());
  }
}
