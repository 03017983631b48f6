package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SilenceCommandTest extends ClientFixture {
  @Test
  void addingSilenceRequiresExplicitScopeAndExistingCluster() {
    respond("/clusters/b", "200 {}");
    respond("/alerting/silences", "200 {'id':'7'}");
    run(2, "silence add --until 2h -r test");
    run(2, "silence add b --all --until 2h -r test");
    run(1, "silence add misspelled --until 2h -r test");
    run(0, "silence add --all --until 2h --dry-run");
    assertThat(requests).isEmpty();
    run(0, "silence add b --severity warning --until 90s -r test");
    assertThat(requests.getLast().body())
        .contains("'minutes':2", "'clusters':['b']", "['WARNING']");
    assertThat(out).contains("silence end 7");
  }
}
