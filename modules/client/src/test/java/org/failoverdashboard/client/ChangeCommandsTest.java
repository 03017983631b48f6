package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeCommandsTest extends ClientFixture {
  private static final String SWITCHOVER_PATH = "/clusters/billing/switchover";
  private static final String PLAN_RESPONSE = "200 {'outcome':'SWITCH_OVER','would_promote':'b'}";
  private static final String RUNNING_RESPONSE =
      "200 {'id':'1','state':'RUNNING','steps':[{'step':'PROMOTE','node':'b'}]}";

  @BeforeEach
  void acceptSwitchover() {
    respond(SWITCHOVER_PATH, PLAN_RESPONSE, "202 {'operation':{'id':'1','state':'WAITING'}}");
    respond(
        "/operations/1",
        RUNNING_RESPONSE,
        "503 {}",
        RUNNING_RESPONSE,
        RUNNING_RESPONSE.replace("RUNNING", "COMPLETED"));
  }

  @ParameterizedTest
  @CsvSource({
    "--dry-run --yes, , 0",
    "-r test, , 2",
    "--yes, , 2",
    "-r test, n, 3",
    "-r test, '', 3"
  })
  void changesNothingWithoutReasonAndConfirmation(String options, String input, int code) {
    typedInput = input;
    run(code, "switchover billing " + options);
    assertThat(out).contains("New primary: b");
    assertThat(requests)
        .singleElement()
        .extracting(Request::body)
        .asString()
        .contains("'dry_run':true");
  }

  @ParameterizedTest
  @CsvSource({"COMPLETED, 0, false", "ABANDONED, 1, true"})
  void printsRollbackStepsOnlyAfterARollback(String state, int code, boolean printed) {
    respond(
        "/operations/1", RUNNING_RESPONSE.replace("PROMOTE", "RELEASE").replace("RUNNING", state));
    run(code, "switchover billing --yes -r test");
    assertThat(out.contains("re-enabling writes")).isEqualTo(printed);
  }

  @Test
  void printsEachReplayReportOnce() {
    String replaying = "200 {'id':'1','state':'RUNNING','progress':'b has 9 MB left'}";
    respond(
        "/operations/1",
        replaying,
        replaying,
        replaying.replace("9 MB", "4 MB"),
        "200 {'id':'1','state':'COMPLETED','progress':null}");
    run(0, "switchover billing -y -r test");
    assertThat(out).containsOnlyOnce("9 MB").contains("4 MB").doesNotContain("null");
  }

  @Test
  void asksForTheReasonAndPrintsEachStepOnce() {
    typedInput = "new kernel\ny\n";
    run(0, "switchover billing");
    assertThat(requests.get(1).body()).isEqualTo("{'target':null,'reason':'new kernel'}");
    assertThat(out).containsOnlyOnce("b: promoting a standby").contains("Status: completed");
  }

  @ParameterizedTest
  @CsvSource({
    "COMPLETED, 0",
    "ABANDONED, 1",
    "EXPIRED, 1",
    "REFUSED, 3",
    "AWAITS_APPROVAL, 4",
    "RUNNING, 4"
  })
  void reportsTheResultAsExitCodeAndOneJsonDocument(String state, int code) {
    respond("/operations/1", "200 {'id':'1','state':'" + state + "'}");
    run(code, "switchover billing -y -r test -o json --timeout 2s");
    assertThat(out).isEqualToIgnoringWhitespace("{\"id\":\"1\",\"state\":\"" + state + "\"}");
  }

  @Test
  void noWaitOptionReturnsOnAcceptanceAndWaitCommandReconnects() {
    run(0, "switchover billing -y -r test --no-wait");
    assertThat(requests).hasSize(2);
    assertThat(out).contains("failover wait 1");
    run(0, "wait 1");
    respond("/moves/2", "200 {'move':{'id':'2','state':'LEFT_BEHIND'}}");
    run(1, "wait 2");
    assertThat(out).contains("incomplete");
  }

  @Test
  void lostConnectionIsNotReportedAsOperationFailure() {
    respond("/operations/1", "503 {}");
    run(4, "switchover billing -y -r test");
    assertThat(err).containsOnlyOnce("Retrying").contains("result is unknown");
    respond(SWITCHOVER_PATH, PLAN_RESPONSE, "504 timeout");
    run(4, "switchover billing -y -r test");
    assertThat(err).contains("may have been accepted");
  }

  @Test
  void yesOptionDoesNotOverrideAGuard() {
    respond(
        "/clusters/billing/failover",
        "200 {'outcome':'REFUSE','obstacles':[{'lift':'cool-down','risk':'flapping'}]}");
    run(3, "failover billing -y -r test");
    assertThat(requests).hasSize(1);
    assertThat(out).contains("--override cool-down", "Risk: flapping");
  }

  @Test
  void logicalSlotLossRequiresExplicitOverride() {
    respond(SWITCHOVER_PATH, "200 {'outcome':'REFUSE','obstacles':[{'lift':'logical-slot-loss'}]}");
    run(3, "switchover billing -y -r test");
    assertThat(out).contains("--allow-slot-loss");
    acceptSwitchover();
    run(0, "switchover billing -y -r test --allow-slot-loss");
    assertThat(requests.get(1).body()).contains("'override':['logical-slot-loss']");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "switchover billing --timeout soon",
        "switchover billing --at 2031-01-01T10:00",
        "switchover billing --window-minutes 5",
        "pause billing --until 2020-01-01T00:00Z",
        "pause ..",
        "restart billing --resume --cancel"
      })
  void rejectsInvalidArgumentsBeforeAnyRequest(String line) {
    run(2, line + " -y -r test");
    assertThat(requests).isEmpty();
    assertThat(err).doesNotContain("Exception");
  }

  @Test
  void pauseCommandSendsEndTimeAndUnchangedReason() {
    respond("/clusters/billing", "200 {}");
    run(0, "pause billing --dry-run");
    assertThat(requests).extracting(Request::line).containsExactly("GET /clusters/billing");
    respond("/clusters/billing/pause", "200 {}");
    for (String reason : List.of("@pom.xml", "${env:HOME}")) {
      run(0, "pause billing --until 2h -r " + reason);
      assertThat(requests.getFirst().body())
          .isEqualTo("{'until':'2026-01-01T02:00:00Z','reason':'" + reason + "'}");
    }
  }

  @Test
  void printsARunningStepOnce() {
    respond(
        "/clusters/billing/restart",
        "200 {'blockers':[]}",
        "202 {'id':'3','cluster':'billing','state':'RUNNING','detail':'Restart b.','steps':[{'state':'RUNNING','description':'Restart b'}]}");
    respond("/clusters/billing/jobs/3", "200 {'id':'3','cluster':'billing','state':'COMPLETED'}");
    run(0, "restart billing -y -r test");
    assertThat(out).containsOnlyOnce("Restart b");
  }

  @Test
  void rebuildAsksForARewindOnlyWithItsOption() {
    respond("/clusters/billing/nodes/b/rebuild", "200 {'blockers':[]}");

    run(0, "rebuild billing b --rewind --dry-run");
    assertThat(requests.getLast().body()).contains("'rewind':true");
    run(0, "rebuild billing b --dry-run");
    assertThat(requests.getLast().body()).doesNotContain("rewind");
  }

  @Test
  void showsTheOutputOfAFailedRestartAndResumesIt() {
    String failedJob =
        "{'id':'3','cluster':'billing','kind':'RESTART','state':'FAILED','steps':[{'state':'FAILED','node':'b','output':'no such unit'}]}";
    respond("/clusters/billing/restart", "200 {'blockers':[]}", "202 " + failedJob);
    run(1, "restart billing -y -r test");
    assertThat(out).contains("no such unit", "--resume");
    respond("/clusters/billing/jobs", "200 {'items':[" + failedJob + "]}");
    respond("/clusters/billing/jobs/3/resume", "200 " + failedJob.replace("FAILED", "COMPLETED"));
    run(3, "rebuild billing b --resume -y -r test");
    run(0, "restart billing --resume -y -r test");
  }

  @Test
  void appliesOnlyConfirmedInventoryDifferences(@TempDir Path directory) throws IOException {
    String applyCommand =
        "inventory apply --prune " + Files.writeString(directory.resolve("Nodes.CSV"), "a;b");
    String plan =
        "200 {'changes':[{'what':'cluster','name':'old','action':'deleted'}],'preview_digest':'shown'}";
    typedInput = "y";
    respond("/inventory/import", plan, "412 {'detail':'The plan has changed'}", plan);
    run(3, applyCommand);
    assertThat(out).contains("- delete cluster old");
    assertThat(err).contains("The plan has changed");
    run(0, applyCommand);
    assertThat(requests.getLast().line()).contains("dry_run=false&preview_digest=shown&prune=true");
    assertThat(requests.getLast().contentType()).isEqualTo("text/csv");
  }
}
