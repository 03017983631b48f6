package org.failoverdashboard.web.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Test;

/**
 * Every type of event that any class can write has a stored sample. A class can write what looks
 * like a type among its constants; the few that are put together are listed here.
 */
class EventTypesTest {
  private static final Pattern TYPE_PATTERN =
      Pattern.compile(
          "(access|alert|cluster|failover|fleet|history|incident|inventory|node|operation|order"
              + "|simulation|system)(\\.[a-z]+)?\\.[a-z]+([_-][a-z]+)*");

  /** What looks like one and is a setting, logger, file, column or HAProxy section. */
  private static final Pattern NON_EVENT_PATTERN =
      Pattern.compile(
          "failover\\.(observer|repository|events|dashboard|.*\\..*)|.*\\.(xhtml|md|java|id|name)|system\\.exit");

  private static final List<String> MODULES =
      List.of(
          "common",
          "access",
          "regions",
          "monitoring",
          "failover-core",
          "failover",
          "history",
          "alerting");

  @Test
  void everyWritableEventTypeHasSample() throws IOException {
    Set<String> writableTypes = composedTypes();
    for (String module : MODULES) {
      writableTypes.addAll(typeConstants(Path.of("modules").resolve(module)));
    }
    writableTypes.addAll(typeConstants(Path.of("webapp")));

    assertThat(writableTypes)
        .hasSizeGreaterThan(60)
        .contains("cluster.considered", "access.denied");
    writableTypes.removeAll(EventSamples.load().types());
    assertThat(writableTypes)
        .as("add samples to event-samples-v1.jsonl of the module history")
        .isEmpty();
  }

  private static Set<String> composedTypes() {
    Set<String> types = new TreeSet<>();
    for (IncidentPhase phase : IncidentPhase.values()) {
      types.add("incident." + StoredNames.of(phase).toLowerCase(Locale.ROOT));
    }
    for (InventoryChange.What what :
        EnumSet.range(InventoryChange.What.REGION, InventoryChange.What.NODE)) {
      for (InventoryChange.Action action : InventoryChange.Action.values()) {
        if (action != InventoryChange.Action.UNCHANGED) {
          types.add("inventory." + what.word() + "_" + action.word());
        }
      }
    }
    return types;
  }

  private static Set<String> typeConstants(Path module) throws IOException {
    Set<String> types = new TreeSet<>();
    Path classes = Programs.REPOSITORY.resolve(module).resolve("target/classes");
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file :
          files.filter(classFile -> classFile.toString().endsWith(".class")).toList()) {
        for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
          if (entry instanceof StringEntry string) {
            types.add(string.stringValue());
          }
        }
      }
    }
    types.removeIf(
        text -> !TYPE_PATTERN.matcher(text).matches() || NON_EVENT_PATTERN.matcher(text).matches());
    return types;
  }
}
