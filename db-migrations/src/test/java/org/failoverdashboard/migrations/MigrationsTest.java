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
  void whatWasReleasedStaysAsItIs() throws IOException {
    assertThat(scripts())
        .as("a released script is never changed: write another one that changes what it made")
        .containsAllEntriesOf(released());
  }

  @Test
  void whatIsNewComesAfterWhatWasReleased() throws IOException {
    Map<String, String> released = released();
    int last = released.keySet().stream().mapToInt(MigrationsTest::version).max().orElseThrow();

    assertThat(scripts().keySet().stream().filter(script -> !released.containsKey(script)))
        .as("V%d is released: a new script has a higher number", last)
        .allSatisfy(script -> assertThat(version(script)).isGreaterThan(last));
  }

  private static int version(String script) {
    return Integer.parseInt(script.substring(1, script.indexOf("__")));
  }

  /** Checksums by name, as {@code sha256sum} writes them. */
  private static Map<String, String> released() throws IOException {
    Map<String, String> released = new TreeMap<>();
    for (String line : Files.readAllLines(RELEASED)) {
      String[] sumAndName = line.split(" +", 2);
      released.put(sumAndName[1], sumAndName[0]);
    }
    return released;
  }

  private static Map<String, String> scripts() throws IOException {
    Map<String, String> sums = new TreeMap<>();
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      for (Path script :
          files.filter(file -> file.getFileName().toString().startsWith("V")).toList()) {
        sums.put(SCRIPTS.relativize(script).toString(), sha256(Files.readAllBytes(script)));
      }
    }
    return sums;
  }

  private static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException never) {
      throw new IllegalStateException(never);
    }
  }
}
