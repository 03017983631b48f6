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
import org.junit.jupiter.api.Test;

/** Checks the permission tables in the manual against the code. */
class AccessDocumentTest {
  private static final Path DOCUMENT = Path.of("../docs/reference/security.md");

  @Test
  void theDocumentMatchesThePermissionTable() throws IOException {
    String[] surroundingText =
        Files.readString(DOCUMENT)
            .split("(?s)(?<=<!-- generated: permissions -->).*?(?=<!-- end generated -->)", 2);
    String expected = surroundingText[0] + "\n\n" + renderTables() + "\n" + surroundingText[1];
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(DOCUMENT, expected);
    }
    assertThat(Files.readString(DOCUMENT))
        .as("regenerate with -Ddocs.write=true")
        .isEqualTo(expected);
  }

  private static String renderTables() {
    return Arrays.stream(EntryPointType.values())
        .map(AccessDocumentTest::renderTable)
        .collect(Collectors.joining("\n"));
  }

  private static String renderTable(EntryPointType entryPointType) {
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
                .map(AccessDocumentTest::renderRow))
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private static String formatScope(AccessRule row) {
    return switch (row.reach()) {
      case INSTALLATION -> "";
      case CLUSTER -> "yes";
      case PART -> "filtered";
    };
  }

  private static String renderRow(AccessRule row) {
    List<String> allowedRoles =
        Arrays.stream(Role.values())
            .filter(row.may()::contains)
            .map(role -> role.name().toLowerCase(Locale.ROOT))
            .toList();
    String roles =
        allowedRoles.size() == Role.values().length ? "all" : String.join(", ", allowedRoles);
    return "| `%s` | %s | %s |"
        .formatted(row.name(), row.self() ? "own account" : roles, formatScope(row));
  }
}
