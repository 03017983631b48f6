package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.fixtures.Eventually;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("group")
class RecoveryIT {
  @AutoClose private final LocalGroup group = new LocalGroup();

  @BeforeEach
  void formGroup() throws Exception {
    JoinToken token = group.create("a");
    group.join("b", token);
    group.join("c", group.invite("a"));
    group.awaitProtection();
  }

  @Test
  void formerMembersAreRetiredAndStayRetired() throws Exception {
    List.of("a", "b", "c").forEach(group::kill);
    group.create("a");
    for (String name : List.of("b", "c")) {
      group.start(name);
      Eventually.holds("its retirement", () -> Files.exists(group.files(name).retired()));
    }
    List.of("a", "b", "c").forEach(group::kill);
    group.start("b");
    group.start("c");

    group.awaitCause("is retired, because failover group recover on a");
    Eventually.keepsHolding("no commit", Duration.ofSeconds(8), () -> !group.commits("b"));
  }

  @Test
  void memberKeepsCommitsThatTheOthersHaveLost() throws Exception {
    String primary = group.primary();
    String outdated = group.standbys().getFirst();
    String intact = group.standbys().getLast();
    group.kill(outdated);
    Eventually.keepsHolding("commits", Duration.ofSeconds(3), () -> group.commits(primary));
    List.of(primary, intact).forEach(group::kill);
    // As after a restored snapshot, neither of the two knows of the later commits.
    FileOperations.remove(group.files(primary).postgres());
    Files.delete(group.files(primary).root().resolve("positions.json"));
    assertThat(
            new ProcessBuilder(
                    "cp",
                    "-a",
                    group.files(outdated).postgres().toString(),
                    group.files(primary).postgres().toString())
                .start()
                .waitFor())
        .isZero();
    Files.delete(group.files(outdated).root().resolve("positions.json"));
    group.start(primary);
    group.start(outdated);
    Eventually.holds("a commit", () -> group.commits(primary));
    group.log.clear();

    group.start(intact);

    group.awaitCause("PostgreSQL has failed on " + intact);
    assertThat(group.log)
        .anyMatch(it -> it.contains("which the control primary lacks. Its data was kept"));
    Files.move(group.files(intact).postgres(), group.files(intact).root().resolve("kept"));
    group.awaitCause("Protected");
  }
}
