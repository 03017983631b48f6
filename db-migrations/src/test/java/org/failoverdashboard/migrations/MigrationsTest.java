package org.failoverdashboard.migrations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A database that a release has made refuses every start once a script that it ran is another one,
 * or a new one has an earlier number (Flyway's documentation, "Validate" and "Out Of Order").
 *
 * <p>{@code migrations.sha256} has what was released; docs/development/testing.md says how a
 * release adds its own.
 */
class MigrationsTest {
  private static final Path MODULE =
      Path.of(System.getProperty("failover.repository", ".."), "db-migrations");
  private static final Path SCRIPTS = MODULE.resolve("src/main/resources/db/migration");
  private static final Path RELEASED = MODULE.resolve("src/test/releases/migrations.sha256");

  @Test
  void releasedScriptsAreUnchanged() throws IOException {
    assertThat(computeScriptChecksums())
        .as("a released script is never changed: write another one that changes what it made")
        .containsAllEntriesOf(readReleasedChecksums());
  }

  @Test
  void newScriptsHaveHigherVersionsThanReleasedOnes() throws IOException {
    Map<String, String> releasedChecksums = readReleasedChecksums();
    int last =
        releasedChecksums.keySet().stream().mapToInt(MigrationsTest::version).max().orElseThrow();

    assertThat(
            computeScriptChecksums().keySet().stream()
                .filter(script -> !releasedChecksums.containsKey(script)))
        .as("V%d is released: a new script has a higher number", last)
        .allSatisfy(script -> assertThat(version(script)).isGreaterThan(last));
  }

  private static int version(String script) {
    return Integer.parseInt(script.substring(1, script.indexOf("__")));
  }

  /** Checksums by name, as {@code sha256sum} writes them. */
  private static Map<String, String> readReleasedChecksums() throws IOException {
    Map<String, String> releasedChecksums = new TreeMap<>();
    for (String line : Files.readAllLines(RELEASED)) {
      String[] sumAndName = line.split(" +", 2);
      releasedChecksums.put(sumAndName[1], sumAndName[0]);
    }
    return releasedChecksums;
  }

  private static Map<String, String> computeScriptChecksums() throws IOException {
    Map<String, String> checksums = new TreeMap<>();
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      for (Path script :
          files.filter(file -> file.getFileName().toString().startsWith("V")).toList()) {
        checksums.put(SCRIPTS.relativize(script).toString(), sha256(Files.readAllBytes(script)));
      }
    }
    return checksums;
  }

  private static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
