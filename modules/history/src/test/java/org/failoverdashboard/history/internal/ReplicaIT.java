package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Reading from a real standby, and from the primary where that is better. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplicaIT {
  private static final Time TIME = new SystemTime();
  private static final Duration OLDEST = Duration.ofMillis(1_500);

  private final TestEvents events = new TestEvents();
  private HistoryDatabase control;
  private Standby standby;
  private ReplicaRoutingDataSource source;

  @BeforeAll
  void startServers(@TempDir Path directory) throws Exception {
    control = new HistoryDatabase(directory);
    standby = control.standby(directory);
  }

  @AfterAll
  void stopServers() {
    standby.close();
    control.close();
  }

  @BeforeEach
  void aNewSource() {
    source = new ReplicaRoutingDataSource(control.dataSource(), standby.dataSource(), OLDEST, TIME);
  }

  @Test
  void theAuditIsReadFromTheReplicaWhichSaysHowOldItIs() throws Exception {
    DomainEvent done = paused("a new kernel");
    new EventAppender(control.dataSource()).append(List.of(EventContent.of(done)));
    awaitReplica();

    AuditQuery query = new AuditQuery(null, null, null, null, AuditQuery.words("kernel"));
    JdbcAuditLog audit = new JdbcAuditLog(source);
    TestObserver.await(() -> !audit.page(query, null, 5).isEmpty());
    assertThat(isStandby()).isTrue();
    assertThat(place().behind()).isLessThan(OLDEST);
    assertThat(place().why()).isEmpty();
  }

  @Test
  void aPrimaryToWhichNobodyWritesMakesItNotOld() throws Exception {
    awaitReplica();
    long begun = TIME.nanoTime();
    TestObserver.await(() -> TIME.nanoTime() - begun > OLDEST.multipliedBy(2).toNanos());
    source.check();

    assertThat(place().replica()).isTrue();
    assertThat(place().behind()).isLessThan(OLDEST);
  }

  @Test
  void oneThatFallsBehindIsLeftAndTakenAgain() throws Exception {
    awaitReplica();
    standby.execute("select pg_wal_replay_pause()");
    try {
      control.execute("create table written_meanwhile ()");
      TestObserver.await(() -> {
        source.check();
        return !place().replica();
      });
      assertThat(place().why()).contains("the replica is ", " s behind");
      assertThat(isStandby()).isFalse();
    } finally {
      standby.execute("select pg_wal_replay_resume()");
      control.execute("drop table written_meanwhile");
    }
    awaitReplica();
    assertThat(isStandby()).isTrue();
  }

  @Test
  void oneThatIsNotAskedAnyMoreGrowsOld() throws Exception {
    awaitReplica();

    TestObserver.await(() -> !place().replica());
    assertThat(isStandby()).isFalse();
  }

  @Test
  void oneThatIsGoneIsReplacedAtOnceAndTakenAgain() throws Exception {
    awaitReplica();
    standby.kill();
    try {
      assertThat(isStandby()).as("before anybody looked").isFalse();
      source.check();
      assertThat(place().replica()).isFalse();
      assertThat(place().why()).contains("cannot be used");
    } finally {
      standby.start();
    }
    awaitReplica();
    assertThat(isStandby()).isTrue();
  }

  @Test
  void usesLaggingReplicaWhenPrimaryIsUnavailable() throws Exception {
    awaitReplica();
    control.kill();
    try {
      TestObserver.await(() -> {
        source.check();
        return !place().why().isEmpty();
      });
      assertThat(isStandby()).isTrue();
      assertThat(place().replica()).isTrue();
      assertThat(place().behind()).isGreaterThan(OLDEST);
      assertThat(place().why()).contains("the primary is unavailable");
    } finally {
      control.start();
    }
    awaitReplica();
  }

  @Test
  void ignoresReplicaThatIsNotAStandby() throws SQLException {
    source = new ReplicaRoutingDataSource(control.dataSource(), control.dataSource(), OLDEST, TIME);
    source.check();

    assertThat(place().replica()).isFalse();
    assertThat(place().why()).contains("it is not a standby");
  }

  @Test
  void whereNoneIsConfiguredNothingIsSaid() {
    source = new ReplicaRoutingDataSource(control.dataSource(), null, OLDEST, TIME);
    source.check();

    assertThat(source.current()).isEmpty();
    assertThat(isStandby()).isFalse();
  }

  private void awaitReplica() throws InterruptedException {
    TestObserver.await(() -> {
      source.check();
      return place().replica() && place().why().isEmpty();
    });
  }

  private ReadSourceStatus place() {
    return source.current().orElseThrow();
  }

  private boolean isStandby() {
    return SqlClient.on(source).holds("select pg_is_in_recovery()");
  }

  private DomainEvent paused(String reason) {
    DomainEvent event = events.event("cluster:orders", "cluster.paused", Map.of());
    return new DomainEvent(
        event.id(),
        event.stream(),
        event.type(),
        TIME.now(),
        Actor.person("ann"),
        null,
        reason,
        event.payload());
  }
}
