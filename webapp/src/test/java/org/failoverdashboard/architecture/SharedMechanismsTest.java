package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Keeps each mechanism in one class. Reads the sources, because the launcher and the benchmarks are
 * not on this module's class path.
 */
class SharedMechanismsTest {
  private static final Path REPOSITORY = Path.of(System.getProperty("failover.repository", ".."));

  @Test
  void onlyOneClassManagesTransactions() throws IOException {
    assertThat(sourcesMatching("\\.setAutoCommit\\(|(?i:connection|session)\\.commit\\(\\)"))
        .containsExactly("Transactions.java");
  }

  /** Statements that are shown to users as advice are in upper case. */
  @Test
  void onlyOneClassBuildsAlterSystemStatements() throws IOException {
    assertThat(sourcesMatching("alter system (set|reset) ")).containsExactly("AlterSystem.java");
  }

  @Test
  void onlyOneClassCreatesHttpClients() throws IOException {
    assertThat(sourcesMatching("\\bHttpClient(\\.|::)new"))
        .containsExactly("BoundedHttpClient.java");
  }

  private static List<String> sourcesMatching(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    for (Path parent :
        List.of(REPOSITORY, REPOSITORY.resolve("modules"), REPOSITORY.resolve("modules/testing"))) {
      try (Stream<Path> modules = Files.list(parent)) {
        for (Path root :
            modules
                .map(module -> module.resolve("src/main/java"))
                .filter(Files::isDirectory)
                .toList()) {
          names.addAll(sourcesMatching(root, pattern));
        }
      }
    }
    return names;
  }

  private static List<String> sourcesMatching(Path root, Pattern pattern) throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (pattern.matcher(Files.readString(file)).find()) {
          names.add(file.getFileName().toString());
        }
      }
    }
    return names;
  }
}
