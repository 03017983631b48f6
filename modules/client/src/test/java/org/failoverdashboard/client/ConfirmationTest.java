package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfirmationTest extends ClientFixture {
  private static final String CONFLICT = "412 {'detail':'It has changed since the preview.'}";

  @ParameterizedTest
  @CsvSource({
    "switchover b, /clusters/b/switchover, , SWITCH_OVER",
    "switchover b --at 8h, /clusters/b/scheduled-switchovers, /clusters/b/switchover, SWITCH_OVER",
    "failover b, /clusters/b/failover, , FAIL_OVER",
    "drill b, /clusters/b/drill, , SWITCH_OVER",
    "commit-alone b, /clusters/b/commit-alone, , RELEASE",
    "restart b, /clusters/b/restart, , ",
    "rebuild b n, /clusters/b/nodes/n/rebuild, , ",
    "evacuate eu, /regions/eu/evacuate, , ",
    "failback eu, /regions/eu/return, , ",
    "drill --region eu, /regions/eu/drill, , ",
    "resume b, /clusters/b/resume, /clusters/b/resume-preview, ",
    "maintenance b n off, /clusters/b/nodes/n/maintenance, /clusters/b/nodes/n/maintenance-preview, "
  })
  void confirmationAppliesOnlyToThePlanThatWasShown(
      String command, String path, String previewPath, String outcome) {
    String plan = "200 {'preview_digest':'d1','fails_over':true,'outcome':'" + outcome + "'}";
    typedInput = "y\n";
    for (boolean asks : new boolean[] {true, false}) {
      if (previewPath == null) {
        respond(path, plan, CONFLICT);
      } else {
        respond(previewPath, plan);
        respond(path, CONFLICT);
      }

      run(3, command + (asks ? " -r test" : " -r test --yes"));

      assertThat(requests).hasSize(2);
      assertThat(requests.getLast().line())
          .isEqualTo("POST " + path + (asks ? "?preview_digest=d1" : ""));
      assertThat(err).contains("changed since the preview");
    }
  }
}
