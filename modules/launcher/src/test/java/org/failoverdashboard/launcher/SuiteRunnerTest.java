package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the test script on a small checkout, with a stand-in for Maven. */
final class SuiteRunnerTest {
  private static final String SCRIPT =
      """
      set -euo pipefail
      REPO=$PWD
      for name in say maven suites summary test; do . "$0/$name.sh"; done
      maven_is_possible() { :; }
      find_node() { :; }
      build_tests() { :; }
      need() { die "$1 needs $2"; }
      integration_tests() {
        [ "$1" = UnmatchedIT ] || touch -t 203701010000 "webapp/target/failsafe-reports/TEST-sample.$1.xml"
        [ "$1" != FailingIT ]
      }
      """;

  @TempDir private Path checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    for (String directory :
        new String[] {"modules", "db-migrations", "target", "webapp/target/failsafe-reports"}) {
      Files.createDirectories(checkout.resolve(directory));
    }
  }

  @Test
  void continuesAfterAMissingPrerequisiteAndAFailedStage() throws Exception {
    addTest("FailingIT", "storage");
    addTest("LaterIT", "storage", "fault");
    addTest("PassingIT", "leader");

    assertThat(run("run_tests --suite rejoin,storage,leader", 1))
        .contains("The rejoin suite needs postgresql", "Running storage: faults: done")
        .contains("rejoin: FAILED", "storage: FAILED", "leader: passed");
  }

  @Test
  void runsOnlyTheNamedSuite() throws Exception {
    addTest("FailingIT", "storage");
    addTest("PassingIT", "leader");

    assertThat(run("run_tests --suite leader", 0))
        .contains("Running leader")
        .doesNotContain("storage");
  }

  @Test
  void failsIfAClassDidNotRun() throws Exception {
    addTest("UnmatchedIT", "leader");

    assertThat(run("run_tests --suite leader", 1)).contains("No test of UnmatchedIT ran");
  }

  @Test
  void rejectsAnUnknownSuiteBeforeRunningAny() throws Exception {
    assertThat(run("run_tests --suite leader,lead", 1))
        .startsWith("There is no suite named 'lead'. The suites are: core ");
  }

  @Test
  void checkedBuildDeletesOnlyClassesCompiledWithoutChecks() throws Exception {
    Path checked = addFile("modules/first/target/classes/A.class", 1_000);
    addFile("target/checked", 2_000);
    Path unchecked = addFile("modules/second/target/classes/B.class", 3_000);

    run("build_with_checks", 0);

    assertThat(checked).exists();
    assertThat(unchecked).doesNotExist();
  }

  private Path addFile(String name, long modifiedMillis) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.setLastModifiedTime(Files.createFile(file), FileTime.fromMillis(modifiedMillis));
  }

  private void addTest(String name, String... tags) throws IOException {
    Files.writeString(
        checkout.resolve("webapp/" + name + ".java"),
        "@Tag(\"" + String.join("\")\n@Tag(\"", tags) + "\")\n");
  }

  private String run(String command, int expectedStatus) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                "bash",
                "-c",
                SCRIPT + command,
                Path.of("../../scripts").toAbsolutePath().toString())
            .directory(checkout.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(expectedStatus);
    return output;
  }
}
