package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.rest.PathAliases;
import org.junit.jupiter.api.Test;

/** Checks the permission tables in the manual against the code. */
class AccessDocumentTest {
  private static final Path DOCUMENT = Path.of("../docs/reference/security.md");

  @Test
  void theDocumentMatchesThePermissionTable() throws IOException {
    String[] around =
        Files.readString(DOCUMENT)
            .split("(?s)(?<=<!-- generated: permissions -->).*?(?=<!-- end generated -->)", 2);
    String expected = around[0] + "\n\n" + tables() + "\n" + around[1];
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, expected);
    }
    assertThat(Files.readString(DOCUMENT))
        .as("regenerate with -Ddocs.write=true")
        .isEqualTo(expected);
  }

  private static String tables() {
    return Arrays.stream(EntryPointType.values())
        .map(AccessDocumentTest::table)
        .collect(Collectors.joining("\n"));
  }

  private static String table(EntryPointType entryPointType) {
    String title =
        switch (entryPointType) {
          case REST -> "REST, below `/api/v1`";
          case PAGE -> "Pages and documents";
          case ACTION -> "Forms";
          case WEBSOCKET -> "WebSocket";
        };
    return Stream.concat(
            Stream.of(
                "### " + title + "\n", "| Operation | Roles | Per-cluster role |", "|---|---|---|"),
            PermissionTable.all().stream()
                .filter(row -> row.way() == entryPointType)
                .map(AccessDocumentTest::row))
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private static String name(AccessRule row) {
    if (row.way() != EntryPointType.REST) {
      return row.name();
    }
    int path = row.name().indexOf('/');
    return row.name().substring(0, path) + PathAliases.toStandard(row.name().substring(path));
  }

  private static String reach(AccessRule row) {
    return switch (row.reach()) {
      case INSTALLATION -> "";
      case CLUSTER -> "yes";
      case PART -> "filtered";
    };
  }

  private static String row(AccessRule row) {
    List<String> allowed =
        Arrays.stream(Role.values())
            .filter(row.may()::contains)
            .map(role -> role.name().toLowerCase(Locale.ROOT))
            .toList();
    String roles = allowed.size() == Role.values().length ? "all" : String.join(", ", allowed);
    return "| `%s` | %s | %s |"
        .formatted(name(row), row.self() ? "own account" : roles, reach(row));
  }
}
