package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.failoverdashboard.web.table.CsvServerList;
import org.failoverdashboard.web.yaml.InventoryYaml;
import org.junit.jupiter.api.Test;

final class InventoryDocumentTest {
  private static final Pattern CODE_BLOCK_PATTERN =
      Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");

  @Test
  void everyInventoryExampleParses() throws IOException {
    String page = Files.readString(Path.of("../docs/operations/clusters.md"));
    int parsedCount = 0;
    for (MatchResult block : CODE_BLOCK_PATTERN.matcher(page).results().toList()) {
      String text = block.group(2);
      if (block.group(1).equals("yaml")) {
        assertThat(InventoryYaml.read(text).clusters()).as(text).isNotEmpty();
        parsedCount++;
      } else if (CsvServerList.isServerList(text)) {
        assertThat(CsvServerList.read(text).inventory().clusters()).as(text).hasSize(1);
        parsedCount++;
      }
    }

    assertThat(parsedCount).isGreaterThanOrEqualTo(3);
  }
}
