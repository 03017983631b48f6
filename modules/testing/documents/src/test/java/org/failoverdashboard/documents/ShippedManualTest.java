package org.failoverdashboard.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package ships only the directory docs, so no link may leave it. */
class ShippedManualTest {
  private static final Pattern LINK_PATTERN = Pattern.compile("]\\((?!https?:)([^)#]+)");

  @Test
  void hasNoDeadLinks(@TempDir Path release) throws Exception {
    String script = "set -e; REPO=$PWD; . scripts/package.sh; make_manual \"$0\"";
    Process copy =
        new ProcessBuilder("bash", "-c", script, release.toString())
            .directory(DocumentsTest.ROOT.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertThat(copy.waitFor()).isZero();

    Path docs = release.resolve("docs");
    List<Path> targets = new ArrayList<>();
    try (Stream<Path> files = Files.walk(docs)) {
      for (Path page : files.filter(it -> it.toString().endsWith(".md")).toList()) {
        LINK_PATTERN
            .matcher(Files.readString(page))
            .results()
            .forEach(link -> targets.add(page.resolveSibling(link.group(1)).normalize()));
      }
    }
    assertThat(targets).contains(docs.resolve("roles.sql"), docs.resolve("rejoin.sh"));
    assertThat(targets).filteredOn(it -> !it.startsWith(docs) || Files.notExists(it)).isEmpty();
  }
}
