package org.failoverdashboard.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PathAliasesTest {
  private static final String API_ROOT = "https://localhost:9443/api/v1";

  @ParameterizedTest
  @CsvSource({
    "/users, /people",
    "/users/users/sign-out, /people/users/sign-out",
    "/users/a%2Fb$1?cursor=%7B+%26, /people/a%2Fb$1?cursor=%7B+%26",
    "/circuit-breaker/release, /storm-brake/release",
    "/clusters/a/scheduled-switchovers/1/cancel, /clusters/a/appointments/1/call-off",
    "/clusters/rights/nodes/privileges/privileges, /clusters/rights/nodes/privileges/rights"
  })
  void translatesBetweenOriginalAndStandardPaths(String standardPath, String originalPath) {
    assertThat(rewrite(standardPath)).hasToString(API_ROOT + originalPath);
    assertThat(rewrite(originalPath)).hasToString(API_ROOT + originalPath);
    assertThat(PathAliases.toStandard(originalPath)).isEqualTo(standardPath);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/users2",
        "/clusters/users",
        "/clusters/a/pause",
        "/clusters/a/nodes/privileges",
        "/moves/a?b=/pause"
      })
  void leavesOtherPathsAndUserChosenNamesUnchanged(String path) {
    assertThat(rewrite(path)).hasToString(API_ROOT + path);
  }

  private static URI rewrite(String path) {
    return PathAliases.toOriginal(URI.create(API_ROOT + "/"), URI.create(API_ROOT + path));
  }
}
