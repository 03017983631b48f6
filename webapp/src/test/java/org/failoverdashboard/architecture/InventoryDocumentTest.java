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
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");

  @Test
  void everyInventoryExampleParses() throws IOException {
    String page = Files.readString(Path.of("../docs/operations/clusters.md"));
    int read = 0;
    for (MatchResult block : BLOCK.matcher(page).results().toList()) {
      String text = block.group(2);
      if (block.group(1).equals("yaml")) {
        assertThat(InventoryYaml.read(text).clusters()).as(text).isNotEmpty();
        read++;
      } else if (CsvServerList.isServerList(text)) {
        assertThat(CsvServerList.read(text).inventory().clusters()).as(text).hasSize(1);
        read++;
      }
    }

    assertThat(read).isGreaterThanOrEqualTo(3);
  }
}
