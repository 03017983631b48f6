package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupDescriber;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PrimaryRouter;
import org.failoverdashboard.group.network.Request;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("group")
class GroupFaultsIT {
  private static final LocalGroup GROUP = new LocalGroup();

  @BeforeAll
  static void formGroup() throws Exception {
    JoinToken token = GROUP.create("a");
    GROUP.join("b", token);
    GROUP.join("c", token);
    GROUP.awaitProtection();
    GROUP.log.clear();
  }

  @AfterEach
  void healsWithoutLoss() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      if (!GROUP.running.containsKey(name)) {
        GROUP.start(name);
      }
    }
    GROUP.awaitProtection();
    GROUP.log.clear();
  }

  @AfterAll
  static void stop() {
    GROUP.close();
  }

  @Test
  void twoMembersContinueWithoutThePrimary() throws Exception {
    String primary = GROUP.primary();
    GROUP.kill(primary);
    GROUP.awaitCommits();
    assertThat(GroupDescriber.describe(GROUP.view(), Instant.now()).summary())
        .contains(primary + " does not respond");
  }

  @Test
  void lonePrimaryCannotCommitAndIsRewoundLater() throws Exception {
    String primary = GROUP.primary();
    List<String> standbys = GROUP.standbys();
    // Data without WAL makes a rewind cheaper than a copy.
    String ballast =
        "create unlogged table ballast as select repeat('x', 1000) from generate_series(1, 60000)";
    standbys.forEach(GROUP::kill);
    assertThat(GROUP.commits(primary)).isFalse();
    GROUP.kill(primary);
    for (String standby : standbys) {
      GROUP.start(standby);
    }
    GROUP.awaitCommits();
    Sql.execute(GROUP.database(GROUP.primary()), ballast);
    GROUP.start(primary);
    GROUP.awaitProtection();
    Sql.execute(GROUP.database(primary), "drop table ballast");
    assertThat(GROUP.log).anyMatch(it -> it.contains("was rewound"));
  }

  @Test
  void electsTheStandbyThatHasTheLastCommit() throws Exception {
    List<String> standbys = GROUP.standbys();
    GROUP.kill(standbys.getFirst());
    GROUP.awaitCommits();
    List.of(GROUP.primary(), standbys.getLast()).forEach(GROUP::kill);
    for (String standby : standbys) {
      GROUP.start(standby);
    }
    GROUP.awaitCommits();
    assertThat(GROUP.primary()).isEqualTo(standbys.getLast());
  }

  @Test
  void memberWithoutDataDoesNotHelpToElectAnOutdatedOne() throws Exception {
    String primary = GROUP.primary();
    List<String> standbys = GROUP.standbys();
    GROUP.kill(standbys.getFirst());
    GROUP.awaitCommits();
    List.of(primary, standbys.getLast()).forEach(GROUP::kill);
    FileOperations.remove(GROUP.files(standbys.getLast()).postgres());
    for (String standby : standbys) {
      GROUP.start(standby);
    }
    Eventually.holds("an election", () -> GROUP.primary().isEmpty());
    Eventually.keepsHolding("no primary", Duration.ofSeconds(4), () -> GROUP.primary().isEmpty());
    GROUP.kill(standbys.getFirst());
    GROUP.start(primary);
    GROUP.awaitCommits();
  }

  @Test
  void switchoverAndOrderlyStopNeedNoRebuild() throws Exception {
    GROUP.log.clear();
    String target = GROUP.standbys().getFirst();
    GROUP.client(GROUP.primary()).change(view -> view.switchOver(target));
    Eventually.holds("the switchover", () -> GROUP.primary().equals(target));
    GROUP.awaitProtection();
    GROUP.running.remove(target).close();
    GROUP.awaitCommits();
    GROUP.start(target);
    GROUP.awaitProtection();
    assertThat(GROUP.log).noneMatch(it -> it.matches(".*was (rewound|copied).*"));
  }

  @Test
  void killedServersAreStartedAgain() throws Exception {
    long epoch = GROUP.view().state().epoch().number();
    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    Eventually.holds("an election", () -> GROUP.view().state().epoch().number() > epoch);
    Eventually.holds(
        "three Redis servers",
        () ->
            GROUP.log.stream()
                    .filter(it -> it.contains("Redis exited unexpectedly and was started"))
                    .count()
                == 3);
  }

  @Test
  void damagedDataIsCopiedAgain() throws Exception {
    String standby = GROUP.standbys().getFirst();
    GROUP.kill(standby);
    Files.writeString(GROUP.files(standby).postgres().resolve("global/pg_control"), "damaged");
    GROUP.start(standby);
    Eventually.holds("a copy", () -> GROUP.log.stream().anyMatch(it -> it.contains("was copied")));
  }

  @Test
  void keysRenewThemselvesAndWorkAfterARestart() throws Exception {
    List<String> oldKeys = keys();
    GROUP.clockOffset = Duration.ofDays(31);
    Eventually.holds("new keys", () -> Collections.disjoint(keys(), oldKeys));
    GROUP.clockOffset = Duration.ZERO;
    GROUP.kill(GROUP.primary());
    GROUP.awaitCommits();
  }

  @Test
  void voterWithoutItsRaftLogAsksToBeReplaced() throws Exception {
    String standby = GROUP.standbys().getFirst();
    GROUP.kill(standby);
    Path raft = GROUP.files(standby).raft();
    Path moved = Files.move(raft, raft.resolveSibling("moved"));
    GROUP.start(standby);
    GROUP.awaitCause("group remove " + standby);
    GROUP.kill(standby);
    FileOperations.remove(raft);
    Files.move(moved, raft);
    Eventually.holds("its absence", () -> !GROUP.view().toleratesLoss());
  }

  @Test
  void primaryWithRestoredDataIsNotElected() throws Exception {
    String primary = GROUP.primary();
    List<String> standbys = GROUP.standbys();
    GROUP.kill(standbys.getFirst());
    Path data = GROUP.files(primary).postgres();
    Path snapshot = data.resolveSibling("snapshot");
    copy(GROUP.files(standbys.getFirst()).postgres(), snapshot);
    GROUP.awaitCommits();
    Eventually.keepsHolding("commits", Duration.ofSeconds(2), () -> GROUP.commits(primary));
    List.of(primary, standbys.getLast()).forEach(GROUP::kill);
    FileOperations.remove(data);
    Files.move(snapshot, data);

    GROUP.start(primary);
    GROUP.start(standbys.getFirst());

    GROUP.awaitCause(primary + " has lost WAL");
    Eventually.keepsHolding("no primary", Duration.ofSeconds(4), () -> GROUP.primary().isEmpty());
  }

  @Test
  void standbyThatMissedTwoElectionsNeedsNoRebuild() throws Exception {
    String absent = GROUP.standbys().getFirst();
    GROUP.kill(absent);
    GROUP.awaitCause(absent + " does not respond");
    for (int i = 0; i < 2; i++) {
      String target = GROUP.standbys().getFirst();
      GROUP.client(target).change(view -> view.switchOver(target));
      Eventually.holds(
          "the switchover",
          () ->
              GROUP.primary().equals(target)
                  && GROUP.running.values().stream()
                      .map(GroupMember::view)
                      .allMatch(it ->
                          it.hasWritablePrimary()
                              && it.state().epoch().phase() == Epoch.Phase.CONFIRMED));
    }
    GROUP.start(absent);
    GROUP.awaitProtection();

    assertThat(GROUP.log).noneMatch(it -> it.matches(".*was (rewound|copied).*"));
  }

  @Test
  void primaryWhoseCommitsHangIsReplaced() throws Exception {
    String primary = GROUP.primary();
    String senders =
        Sql.one(
            GROUP.ownServer(primary),
            "select string_agg(pid::text, ' ') from pg_stat_replication",
            row -> row.getString(1));
    assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + senders).start().waitFor()).isZero();

    GROUP.awaitCommits();

    assertThat(GROUP.primary()).isNotEqualTo(primary);
  }

  @Test
  void lonePrimaryEndsWaitingSessionsAndRefusesNewOnes() throws Exception {
    String primary = GROUP.primary();
    DataSource server = GROUP.ownServer(primary);
    String waiting =
        "select count(*) from pg_stat_activity where wait_event = 'SyncRep' and datname = 'failover'";
    GROUP.standbys().forEach(GROUP::kill);
    assertThat(GROUP.commits(primary)).isFalse();
    assertThat(Sql.<Integer>one(server, waiting, row -> row.getInt(1))).isOne();

    GROUP.awaitCause("refuses clients");

    Eventually.holds(
        "no waiting session", () -> Sql.one(server, waiting, row -> row.getInt(1) == 0));
    assertThatThrownBy(() -> Sql.execute(GROUP.database(primary), "select 1"))
        .isInstanceOf(SQLException.class);
  }

  @Test
  void allMembersReportADiskThatRejectsWrites() throws Exception {
    String standby = GROUP.standbys().getFirst();
    GROUP.kill(standby);
    Path obstacle = GROUP.files(standby).root().resolve("positions.json.new");
    Files.deleteIfExists(obstacle);
    Files.createDirectories(obstacle.resolve("entry"));
    GROUP.start(standby);

    GROUP.awaitCause("The disk of " + standby + " rejects writes");

    FileOperations.remove(obstacle);
    GROUP.awaitProtection();
    assertThat(GROUP.log).noneMatch(it -> it.contains("was copied"));
    // A restart ends the time in which its disk counts as unfit.
    GROUP.kill(standby);
  }

  @Test
  void secondProcessWithAMembersKeyGetsNoTunnelAndIsNamed() throws Exception {
    String standby = GROUP.standbys().getFirst();
    MemberKeys keys = new MemberKeys(GROUP.files(standby).key());
    Member primary = GROUP.view().named(GROUP.primary());
    PrimaryRouter.Ticket ticket =
        new PrimaryRouter.Ticket(GROUP.view().state().epoch().number(), "clone");

    try (Channel tunnel =
            Channel.request(keys, primary.address(), primary.keys(), Request.REPLICATION, ticket);
        Channel _ =
            Channel.request(keys, primary.address(), primary.keys(), Request.HEARTBEATS, "clone")) {
      assertThatThrownBy(() -> tunnel.read(String.class))
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
      GROUP.awaitCause("its copy at 127.0.0.1 is refused");
    }
  }

  @Test
  void logOfPostgresHasNoPasswordAndIsRotated() throws Exception {
    GroupFiles files = GROUP.files(GROUP.standbys().getFirst());
    Path log = files.root().resolve("postgres.log");
    assertThat(Files.readString(log))
        .contains("primary_conninfo")
        .doesNotContain(InstallationSecrets.in(files.dataDirectory()).controlPassword());

    Files.write(log, new byte[11 << 20], StandardOpenOption.APPEND);

    Eventually.holds("a rotation", () -> Files.size(log) < 1 << 20);
    assertThat(Files.size(Path.of(log + ".1"))).isGreaterThan(11 << 20);
  }

  private static void copy(Path source, Path target) throws Exception {
    assertThat(
            new ProcessBuilder("cp", "-a", source.toString(), target.toString()).start().waitFor())
        .isZero();
  }

  private static List<String> keys() {
    return GROUP.view().state().members().stream().flatMap(it -> it.keys().stream()).toList();
  }
}
