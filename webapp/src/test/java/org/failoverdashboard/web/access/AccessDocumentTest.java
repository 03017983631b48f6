package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.rest.PathAliases;
import org.junit.jupiter.api.Test;

/**
 * The tables of {@code docs/access.md} are generated from the permission table. Run with {@code
 * -Ddocs.write=true} to update them.
 */
class AccessDocumentTest {
  private static final Path DOCUMENT = Path.of("..", "docs", "access.md");
  private static final String BEGIN = "<!-- written by AccessDocumentTest -->\n";

  @Test
  void theDocumentMatchesThePermissionTable() throws IOException {
    String text = Files.readString(DOCUMENT);
    String head = text.substring(0, text.indexOf(BEGIN) + BEGIN.length());
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, head + tables());
    }

    assertThat(Files.readString(DOCUMENT)).isEqualTo(head + tables());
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
                "### " + title + "\n",
                "| operation | viewer | operator | admin | auditor | per-cluster role |",
                "|---|---|---|---|---|---|"),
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
    String cells =
        Stream.of(Role.VIEWER, Role.OPERATOR, Role.ADMIN, Role.AUDITOR)
            .map(role -> row.self() ? "own account" : row.may().contains(role) ? "yes" : "")
            .collect(Collectors.joining(" | "));
    return "| `%s` | %s | %s |".formatted(name(row), cells, reach(row));
  }
}
