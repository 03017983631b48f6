package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The new primary is lost while its standby receives the first segment of the new timeline. */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class PartialSegmentIT extends DedicatedLab {
  private LabNode promoted;
  private LabNode follower;
  private Path partialSegment;

  /** Without an allowed loss, the quorum alone would prevent a second promotion. */
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .instances("one")
        .policy(Policies.withShortDelays("max_loss_bytes", 16_000_000));
  }

  @BeforeEach
  void loseNewPrimaryWhileStandbyAttaches() {
    LabNode primary = lab.primary();
    List<LabNode> standbys = lab.standbys();
    standbys.forEach(it -> lab.setReplicationFault(it, LinkFault.throttled(200_000)));
    lab.execute(
        primary,
        "select pg_switch_wal()",
        "select pg_logical_emit_message(true, 'test', repeat('x', 800000))");
    lab.awaitWrite();
    String segment = FaultLab.queryText(primary, "select pg_walfile_name(pg_current_wal_lsn())");
    String nextTimeline = "%08X".formatted(lab.timeline(primary) + 1);

    primary.server().killHost();
    lab.await("a promotion", () -> standbys.stream().anyMatch(LabNode::isPrimary));
    promoted = standbys.stream().filter(LabNode::isPrimary).findFirst().orElseThrow();
    follower = standbys.stream().filter(it -> !it.equals(promoted)).findFirst().orElseThrow();
    partialSegment =
        follower
            .server()
            .dataDirectory()
            .resolve("pg_wal")
            .resolve(nextTimeline + segment.substring(8));
    lab.await("the new segment is begun", () -> Files.exists(partialSegment));
    lab.setReplicationFault(promoted, LinkFault.CUT);
    promoted.server().killHost();

    lab.awaitEvent(
        "incident.blocked",
        it -> it.reason().contains(follower.name() + " has an unproven timeline"));
    assertThat(lab.runningStandbys()).containsExactly(follower);
  }

  @Test
  void failoverCompletesWithoutLossWhenNewPrimaryReturns() throws SQLException {
    promoted.replicationProxy().heal();
    promoted.server().start();

    lab.await("it is published", () -> lab.primary().equals(promoted));
    lab.assertNoSplitBrainOrDataLoss();
  }

  /** Follows docs/operations/troubleshooting.md. */
  @Test
  void standbyIsPromotedWithoutLossOncePartialSegmentIsMoved() throws IOException, SQLException {
    Files.move(partialSegment, lab.directory.resolve(partialSegment.getFileName()));

    lab.await("it is published", () -> lab.primary().equals(follower));
    assertThat(lab.writer.lostRows(follower)).isEmpty();
  }
}
