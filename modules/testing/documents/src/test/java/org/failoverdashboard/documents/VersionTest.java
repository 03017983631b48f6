package org.failoverdashboard.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the release number current in the files that are used without a build. */
class VersionTest {
  private static final Pattern REVISION_PATTERN = Pattern.compile("(?<=<revision>)[^<]+");
  private static final Pattern VERSION_PATTERN =
      Pattern.compile(
          "(?i)(?<=failover-(?:dashboard|control-plane)[-_:]|version(?:=|: \"?))\\d+\\.\\d+\\.\\d+");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/getting-started/installation.md",
        "docs/operations/three-regions.md",
        "modules/deployment/containers/Containerfile",
        "modules/deployment/containers/compose.yaml",
        "modules/deployment/kubernetes/failover-dashboard/Chart.yaml",
        "modules/deployment/kubernetes/manifests.yaml",
        "modules/deployment/three-regions/Containerfile",
        "modules/deployment/three-regions/chart/Chart.yaml",
        "modules/deployment/three-regions/chart/values.yaml",
        "modules/deployment/three-regions/compose.yaml",
        "modules/failover/src/main/rejoin/main.sh",
      })
  void fileNamesCurrentRelease(String name) throws IOException {
    String release =
        REVISION_PATTERN
            .matcher(Files.readString(DocumentsTest.ROOT.resolve("pom.xml")))
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    Path file = DocumentsTest.ROOT.resolve(name);
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(file, VERSION_PATTERN.matcher(Files.readString(file)).replaceAll(release));
    }

    assertThat(VERSION_PATTERN.matcher(Files.readString(file)).results().map(MatchResult::group))
        .as("the versions in %s; run this test with -Ddocs.write=true to update them", name)
        .containsOnly(release);
  }
}
