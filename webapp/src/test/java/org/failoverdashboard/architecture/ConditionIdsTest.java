package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.junit.jupiter.api.Test;

/** A second mention of an ID would survive a rename, and silently change a decision. */
final class ConditionIdsTest {
  private static final Pattern SOURCE =
      Pattern.compile("(?!.*/(test|node_modules)/).*[.](java|js)");
  private static final Pattern LITERAL = Pattern.compile("\"([a-z-]+(, [a-z-]+)*)\"");

  /** These also name something else, such as a rule, a field, a path or a page element. */
  private static final Set<String> HOMONYMS =
      Set.of(
          "cloudnativepg failover host-access lag no-primary no-standby not-monitored not-ready patroni paused storm-brake writes-stalled"
              .split(" "));

  @Test
  void eachIdIsInOneSourceFile() throws IOException {
    List<String> ids =
        Stream.concat(
                ReadinessTable.conditions().stream().map(Condition::id),
                AlertRules.RULES.stream().map(AlertRule::id))
            .toList();
    Map<String, Set<String>> files = new TreeMap<>();
    try (Stream<Path> modules = Files.list(Path.of("../modules"))) {
      for (Path file :
          Stream.concat(modules, Stream.of(Path.of(".")))
              .flatMap(ConditionIdsTest::sources)
              .toList()) {
        LITERAL
            .matcher(Files.readString(file))
            .results()
            .flatMap(it -> Stream.of(it.group(1).split(", ", -1)))
            .filter(ids::contains)
            .forEach(id ->
                files.computeIfAbsent(id, _ -> new TreeSet<>()).add(file.getFileName().toString()));
      }
    }

    assertThat(files).hasSizeGreaterThan(150);
    files.values().removeIf(it -> it.size() == 1);
    assertThat(files).containsOnlyKeys(HOMONYMS);
  }

  private static Stream<Path> sources(Path module) {
    Path root = module.resolve("src/main");
    try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
      return files.filter(it -> SOURCE.matcher(it.toString()).matches()).toList().stream();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
