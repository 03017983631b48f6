package org.failoverdashboard.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PathAliasesTest {
  private static final String ROOT = "https://localhost:9443/api/v1";

  @ParameterizedTest
  @CsvSource({
    "/users, /people",
    "/users/users/sign-out, /people/users/sign-out",
    "/users/a%2Fb$1?cursor=%7B+%26, /people/a%2Fb$1?cursor=%7B+%26",
    "/circuit-breaker/release, /storm-brake/release",
    "/clusters/a/scheduled-switchovers/1/cancel, /clusters/a/appointments/1/call-off",
    "/clusters/rights/nodes/privileges/privileges, /clusters/rights/nodes/privileges/rights"
  })
  void translatesInBothDirections(String standard, String original) {
    assertThat(rewritten(standard)).hasToString(ROOT + original);
    assertThat(rewritten(original)).hasToString(ROOT + original);
    assertThat(PathAliases.toStandard(original)).isEqualTo(standard);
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
    assertThat(rewritten(path)).hasToString(ROOT + path);
  }

  private static URI rewritten(String path) {
    return PathAliases.toOriginal(URI.create(ROOT + "/"), URI.create(ROOT + path));
  }
}
