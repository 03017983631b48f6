package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./failover} in a checkout where nothing is real but the script itself. */
class CheckoutTest {
  private static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Path SCRIPTS = Path.of("scripts");

  /** Creates the output of a real build, with the file permissions of Liberty's archive. */
  private static final String FAKE_MAVEN_SCRIPT =
      """
      #!/bin/sh
      [ "$1" != --version ] || { echo "Apache Maven 3.10.0"; exit; }
      mkdir -p webapp/target/wlp modules/launcher/target/lib modules/testing/bench/target/lib
      touch webapp/target/wlp/server.jar
      chmod 640 webapp/target/wlp/server.jar
      """;

  private static final String FAKE_JAVA_SCRIPT = "#!/bin/sh\necho \"$@\" in ${LC_ALL-no locale}\n";

  @TempDir private Path directory;
  private Path toolsDirectory = Path.of("");
  private Path checkout = Path.of("");

  @BeforeEach
  void prepare() throws IOException {
    checkout = directory.resolve("checkout");
    toolsDirectory = directory.resolve("bin");
    Files.createDirectories(checkout.resolve(SCRIPTS));
    for (String subdirectory :
        new String[] {"webapp", "liberty-config", "db-migrations", ".mvn/wrapper"}) {
      Files.createDirectories(checkout.resolve(subdirectory));
    }
    for (String file : new String[] {"pom.xml", "server.xml"}) {
      Files.createFile(checkout.resolve(file));
    }
    Files.writeString(
        checkout.resolve(".mvn/wrapper/maven-wrapper.properties"), "apache-maven-0.0-bin.zip\n");
    Files.copy(REPOSITORY.resolve("failover"), checkout.resolve("failover"));
    try (var scripts = Files.list(REPOSITORY.resolve(SCRIPTS))) {
      for (Path script : scripts.toList()) {
        Files.copy(script, checkout.resolve(SCRIPTS).resolve(script.getFileName()));
      }
    }
    Files.createDirectories(toolsDirectory);
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25\"\n");
    writeExecutable("java", FAKE_JAVA_SCRIPT);
    writeExecutable("javac", "#!/bin/sh\n");
    writeExecutable("node", "#!/bin/sh\necho v26.0.0\n");
    writeExecutable("npm", "#!/bin/sh\n");
    writeExecutable("mvn", FAKE_MAVEN_SCRIPT);
  }

  private void writeExecutable(String name, String text) throws IOException {
    Path file = Files.writeString(toolsDirectory.resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String runStatus() throws IOException, InterruptedException {
    return runStatus("bash", checkout.resolve("failover"));
  }

  private String runStatus(String shell, Path script) throws IOException, InterruptedException {
    ProcessBuilder command = new ProcessBuilder(shell, script.toString(), "status");
    command.environment().keySet().removeIf(name -> name.matches("LANG|LC_.*"));
    command.environment().put("JAVA_HOME", directory.toString());
    command.environment().put("MAVEN_USER_HOME", directory.toString());
    command
        .environment()
        .merge("PATH", toolsDirectory.toString(), (before, toolsPath) -> toolsPath + ":" + before);
    return Commands.output(command);
  }

  @Test
  void buildOutputIsUsableByOtherUsers() throws Exception {
    runStatus();

    Path library = checkout.resolve("webapp/target/wlp/server.jar");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(library)))
        .isEqualTo("rw-r--r--");
  }

  @Test
  void refusesToBuildWithOlderNodeJs() throws Exception {
    writeExecutable("node", "#!/bin/sh\necho v24.9.0\n");

    assertThatThrownBy(this::runStatus).hasMessageContainingAll("Node.js 26", "v24.9.0");
  }

  @Test
  void usesTheWrapperInsteadOfOlderMaven() throws Exception {
    writeExecutable("mvn", "#!/bin/sh\necho Apache Maven 3.9.16\n");
    writeExecutable("unzip", "#!/bin/sh\n");
    writeExecutable("mvnw", FAKE_MAVEN_SCRIPT);
    Files.move(toolsDirectory.resolve("mvnw"), checkout.resolve("mvnw"));

    runStatus();

    assertThat(checkout.resolve("webapp/target/wlp/server.jar")).exists();
  }

  /** Else Java finds nothing where a directory above has an umlaut. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "Java asks for no locale there")
  void readsFileNamesWithoutConfiguredLocale() throws Exception {
    assertThat(runStatus()).endsWith("in C.UTF-8\n");

    Path release = Files.createDirectories(directory.resolve("unpacked/bin"));
    Path script = Path.of("src/main/release/bin/failover").toAbsolutePath();
    Path java = Files.createDirectories(release.resolveSibling("lib/jre/bin")).resolve("java");
    Files.copy(toolsDirectory.resolve("java"), java, StandardCopyOption.COPY_ATTRIBUTES);
    assertThat(runStatus("sh", Files.copy(script, release.resolve("failover"))))
        .contains("-Dfailover.repository=" + release.getParent())
        .endsWith("in C.UTF-8\n");
  }

  /** The first failure may be no more than what the test before it left behind. */
  @Test
  void summaryListsBothFailuresOfRetriedTest() throws Exception {
    assertThat(summaryOfFailure("not in time"))
        .endsWith("    refused\n  and when run again:\n    not in time\n");
  }

  @Test
  void summaryKeepsTheStartAndEndOfALongMessage() throws Exception {
    assertThat(summaryOfFailure("command&#10;" + "progress&#10;".repeat(100) + "cause"))
        .contains("    command\n", "    ...\n")
        .endsWith("    cause\n");
  }

  private String summaryOfFailure(String rerunMessage) throws Exception {
    Path startMarker =
        Files.setLastModifiedTime(checkout.resolve("pom.xml"), FileTime.fromMillis(0));
    Files.writeString(
        Files.createDirectories(checkout.resolve("webapp/target/failsafe-reports"))
            .resolve("TEST-SomeIT.xml"),
        """
        <testsuite name="SomeIT" time="1" tests="1" errors="1" skipped="0" failures="0">
          <testcase name="it" classname="SomeIT">
            <error message="refused" type="Error"/>
            <rerunFailure message="%s" type="AssertionError"/>
          </testcase>
        </testsuite>
        """
            .formatted(rerunMessage));
    String script = "REPO=$PWD; . " + SCRIPTS.resolve("summary.sh") + "; summary \"$0\"";

    Process summary =
        new ProcessBuilder("bash", "-c", script, startMarker.toString())
            .directory(checkout.toFile())
            .start();

    return new String(summary.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void movedCheckoutUsesItsOwnLibraries() throws Exception {
    runStatus();
    checkout = Files.move(checkout, directory.resolve("elsewhere"));

    assertThat(runStatus())
        .contains(checkout + "/modules/launcher/target/lib/*")
        .doesNotContain(directory.resolve("checkout").toString(), "Building");
  }

  @Test
  void buildRemovesLibrariesOfEarlierVersions() throws Exception {
    runStatus();
    Path library =
        Files.createFile(checkout.resolve("modules/launcher/target/lib/postgresql-1.jar"));
    Files.setLastModifiedTime(checkout.resolve("webapp/target/built"), FileTime.fromMillis(0));

    assertThat(runStatus()).contains("Building");
    assertThat(library).doesNotExist();
  }
}
