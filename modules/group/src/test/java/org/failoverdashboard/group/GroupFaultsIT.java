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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("group")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupFaultsIT {
  @AutoClose private final LocalGroup group = new LocalGroup();

  @BeforeAll
  void formGroup() throws Exception {
    JoinToken token = group.create("a");
    group.join("b", token);
    group.join("c", group.invite("a"));
    group.awaitProtection();
    group.log.clear();
  }

  @AfterEach
  void healsWithoutLoss() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      if (!group.running.containsKey(name)) {
        group.start(name);
      }
    }
    group.awaitProtection();
    group.log.clear();
  }

  @Test
  void twoMembersContinueWithoutThePrimary() throws Exception {
    String primary = group.primary();
    group.kill(primary);
    group.awaitCommits();
    assertThat(GroupDescriber.describe(group.view(), Instant.now()).summary())
        .contains(primary + " does not respond");
  }

  @Test
  void lonePrimaryCannotCommitAndIsRewoundLater() throws Exception {
    String primary = group.primary();
    List<String> standbys = group.standbys();
    // Data without WAL makes a rewind cheaper than a copy.
    String ballast =
        "create unlogged table ballast as select repeat('x', 1000) from generate_series(1, 60000)";
    standbys.forEach(group::kill);
    assertThat(group.commits(primary)).isFalse();
    group.kill(primary);
    for (String standby : standbys) {
      group.start(standby);
    }
    group.awaitCommits();
    Sql.execute(group.database(group.primary()), ballast);
    group.start(primary);
    group.awaitProtection();
    Sql.execute(group.database(primary), "drop table ballast");
    assertThat(group.log).anyMatch(it -> it.contains("was rewound"));
  }

  @Test
  @Tag("smoke")
  void electsTheStandbyThatHasTheLastCommit() throws Exception {
    List<String> standbys = group.standbys();
    group.kill(standbys.getFirst());
    group.awaitCommits();
    List.of(group.primary(), standbys.getLast()).forEach(group::kill);
    for (String standby : standbys) {
      group.start(standby);
    }
    group.awaitCommits();
    assertThat(group.primary()).isEqualTo(standbys.getLast());
  }

  @Test
  void memberWithoutDataDoesNotHelpToElectAnOutdatedOne() throws Exception {
    String primary = group.primary();
    List<String> standbys = group.standbys();
    group.kill(standbys.getFirst());
    group.awaitCommits();
    List.of(primary, standbys.getLast()).forEach(group::kill);
    FileOperations.remove(group.files(standbys.getLast()).postgres());
    for (String standby : standbys) {
      group.start(standby);
    }
    Eventually.holds("an election", () -> group.primary().isEmpty());
    Eventually.keepsHolding("no primary", Duration.ofSeconds(4), () -> group.primary().isEmpty());
    group.kill(standbys.getFirst());
    group.start(primary);
    group.awaitCommits();
  }

  @Test
  void switchoverAndOrderlyStopNeedNoRebuild() throws Exception {
    group.log.clear();
    String target = group.standbys().getFirst();
    group.client(group.primary()).change(view -> view.switchOver(target));
    Eventually.holds("the switchover", () -> group.primary().equals(target));
    group.awaitProtection();
    group.running.remove(target).close();
    group.awaitCommits();
    group.start(target);
    group.awaitProtection();
    assertThat(group.log).noneMatch(it -> it.matches(".*was (rewound|copied).*"));
  }

  @Test
  void killedServersAreStartedAgain() throws Exception {
    long epoch = group.view().state().epoch().number();
    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    Eventually.holds("an election", () -> group.view().state().epoch().number() > epoch);
    Eventually.holds(
        "three Redis servers",
        () ->
            group.log.stream()
                    .filter(it -> it.contains("Redis exited unexpectedly and was started"))
                    .count()
                == 3);
  }

  @Test
  void damagedDataIsCopiedAgain() throws Exception {
    String standby = group.standbys().getFirst();
    group.kill(standby);
    Files.writeString(group.files(standby).postgres().resolve("global/pg_control"), "damaged");
    group.start(standby);
    Eventually.holds("a copy", () -> group.log.stream().anyMatch(it -> it.contains("was copied")));
  }

  @Test
  void keysRenewThemselvesAndWorkAfterARestart() throws Exception {
    List<String> oldKeys = keys();
    group.clockOffset = Duration.ofDays(31);
    Eventually.holds("new keys", () -> Collections.disjoint(keys(), oldKeys));
    group.clockOffset = Duration.ZERO;
    group.kill(group.primary());
    group.awaitCommits();
  }

  @Test
  void voterWithoutItsRaftLogAsksToBeReplaced() throws Exception {
    String standby = group.standbys().getFirst();
    group.kill(standby);
    Path raft = group.files(standby).raft();
    Path moved = Files.move(raft, raft.resolveSibling("moved"));
    group.start(standby);
    group.awaitCause("group remove " + standby);
    group.kill(standby);
    FileOperations.remove(raft);
    Files.move(moved, raft);
    Eventually.holds("its absence", () -> !group.view().toleratesLoss());
  }

  @Test
  void primaryWithRestoredDataIsNotElected() throws Exception {
    String primary = group.primary();
    List<String> standbys = group.standbys();
    group.kill(standbys.getFirst());
    Path data = group.files(primary).postgres();
    Path snapshot = data.resolveSibling("snapshot");
    copy(group.files(standbys.getFirst()).postgres(), snapshot);
    group.awaitCommits();
    Eventually.keepsHolding("commits", Duration.ofSeconds(2), () -> group.commits(primary));
    List.of(primary, standbys.getLast()).forEach(group::kill);
    FileOperations.remove(data);
    Files.move(snapshot, data);

    group.start(primary);
    group.start(standbys.getFirst());

    group.awaitCause(primary + " has lost WAL");
    Eventually.keepsHolding("no primary", Duration.ofSeconds(4), () -> group.primary().isEmpty());
  }

  @Test
  void standbyThatMissedTwoElectionsNeedsNoRebuild() throws Exception {
    String absent = group.standbys().getFirst();
    group.kill(absent);
    group.awaitCause(absent + " does not respond");
    for (int i = 0; i < 2; i++) {
      String target = group.standbys().getFirst();
      group.client(target).change(view -> view.switchOver(target));
      Eventually.holds(
          "the switchover",
          () ->
              group.primary().equals(target)
                  && group.running.values().stream()
                      .map(GroupMember::view)
                      .allMatch(it ->
                          it.hasWritablePrimary()
                              && it.state().epoch().phase() == Epoch.Phase.CONFIRMED));
    }
    group.start(absent);
    group.awaitProtection();

    assertThat(group.log).noneMatch(it -> it.matches(".*was (rewound|copied).*"));
  }

  @Test
  void primaryWhoseCommitsHangIsReplaced() throws Exception {
    String primary = group.primary();
    String senders =
        Sql.one(
            group.ownServer(primary),
            "select string_agg(pid::text, ' ') from pg_stat_replication",
            row -> row.getString(1));
    assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + senders).start().waitFor()).isZero();

    group.awaitCommits();

    assertThat(group.primary()).isNotEqualTo(primary);
  }

  @Test
  void lonePrimaryEndsWaitingSessionsAndRefusesNewOnes() throws Exception {
    String primary = group.primary();
    DataSource server = group.ownServer(primary);
    String waiting =
        "select count(*) from pg_stat_activity where wait_event = 'SyncRep' and datname = 'failover'";
    group.standbys().forEach(group::kill);
    assertThat(group.commits(primary)).isFalse();
    assertThat(Sql.<Integer>one(server, waiting, row -> row.getInt(1))).isOne();

    group.awaitCause("refuses clients");

    Eventually.holds(
        "no waiting session", () -> Sql.one(server, waiting, row -> row.getInt(1) == 0));
    assertThatThrownBy(() -> Sql.execute(group.database(primary), "select 1"))
        .isInstanceOf(SQLException.class);
  }

  @Test
  void allMembersReportADiskThatRejectsWrites() throws Exception {
    String standby = group.standbys().getFirst();
    group.kill(standby);
    Path obstacle = group.files(standby).root().resolve("positions.json.new");
    Files.deleteIfExists(obstacle);
    Files.createDirectories(obstacle.resolve("entry"));
    group.start(standby);

    group.awaitCause("The disk of " + standby + " rejects writes");

    FileOperations.remove(obstacle);
    group.awaitProtection();
    assertThat(group.log).noneMatch(it -> it.contains("was copied"));
    // A restart ends the time in which its disk counts as unfit.
    group.kill(standby);
  }

  @Test
  void secondProcessWithAMembersKeyGetsNoTunnelAndIsNamed() throws Exception {
    String standby = group.standbys().getFirst();
    MemberKeys keys = new MemberKeys(group.files(standby).key());
    Member primary = group.view().named(group.primary());
    PrimaryRouter.Ticket ticket =
        new PrimaryRouter.Ticket(group.view().state().epoch().number(), "clone");

    try (Channel tunnel =
            Channel.request(keys, primary.address(), primary.keys(), Request.REPLICATION, ticket);
        Channel _ =
            Channel.request(keys, primary.address(), primary.keys(), Request.HEARTBEATS, "clone")) {
      assertThatThrownBy(() -> tunnel.read(String.class))
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
      group.awaitCause("its copy at 127.0.0.1 is refused");
    }
  }

  @Test
  void logOfPostgresHasNoPasswordAndIsRotated() throws Exception {
    GroupFiles files = group.files(group.standbys().getFirst());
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

  private List<String> keys() {
    return group.view().state().members().stream().flatMap(it -> it.keys().stream()).toList();
  }
}
