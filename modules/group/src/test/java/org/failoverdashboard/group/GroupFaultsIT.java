package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.domain.GroupDescriber;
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
  void voterWithoutItsRaftLogRefusesToStart() throws Exception {
    String standby = GROUP.standbys().getFirst();
    GROUP.kill(standby);
    Path raft = GROUP.files(standby).raft();
    Path moved = Files.move(raft, raft.resolveSibling("moved"));
    assertThatThrownBy(() -> GROUP.start(standby)).hasMessageContaining("group remove " + standby);
    GROUP.kill(standby);
    Files.move(moved, raft);
    Eventually.holds("its absence", () -> !GROUP.view().toleratesLoss());
  }

  private static List<String> keys() {
    return GROUP.view().state().members().stream().flatMap(it -> it.keys().stream()).toList();
  }
}
