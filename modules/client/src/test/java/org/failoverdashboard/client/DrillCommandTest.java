package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrillCommandTest extends ClientFixture {
  private static final String DRILL = "{'id':'1','cluster':'b','kind':'DRILL','state':'COMPLETED'}";
  private static final String DRILL_HISTORY =
      DRILL + ",{'id':'0','cluster':'b','kind':'DRILL','state':'COMPLETED'}]}";

  @BeforeEach
  void acceptDrill() {
    respond(
        "/clusters/b/drill", "200 {'outcome':'SWITCH_OVER'}", "202 {'operation':" + DRILL + "}");
  }

  @ParameterizedTest
  @CsvSource({"0, COMPLETED", "1, ABANDONED"})
  void switchbackResultDeterminesExitCode(int code, String state) {
    respond(
        "/operations",
        "200 {'items':[" + DRILL_HISTORY,
        "503 {}",
        "200 {'items':[{'id':'2','cluster':'b','kind':'DRILL','state':'RUNNING'},{'cluster':'other'},"
            + DRILL_HISTORY);
    respond("/operations/2", "200 {'id':'2','state':'" + state + "'}");
    run(code, "drill b -y -r test -o json");
    assertThat(JsonTrees.parse(out).at("/switchback/state").asText()).isEqualTo(state);
  }

  @Test
  void timeoutBeforeSwitchbackReportsDrillAsPending() {
    respond("/operations", "200 {'items':[" + DRILL_HISTORY);
    run(4, "drill b -y -r test --timeout 2s");
    assertThat(out).contains("has not started");
  }

  @Test
  void drillFailsWhenSwitchbackIsSkipped() {
    respond(
        "/operations",
        "200 {'items':[{'id':'2','cluster':'b','kind':'SWITCHOVER'}," + DRILL_HISTORY);
    run(1, "drill b -y -r test");
    assertThat(out).contains("another operation");
  }
}
