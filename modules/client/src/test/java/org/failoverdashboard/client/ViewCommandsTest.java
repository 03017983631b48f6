package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewCommandsTest extends ClientFixture {
  private static final String CLUSTER =
      """
      {'name':'billing','primary':'a','diagnosis':{'kind':'DEGRADED'},'nodes':[
       {'name':'a','region':'fra','state':'PRIMARY'},
       {'name':'b','state':'STREAMING','lag_bytes':1536},{'name':'c','state':'DOWN','lag_bytes':null}]}
      """;

  @Test
  void readinessSaysWhichOutagesTheRetainedWalCovers() {
    respond(
        "/clusters/billing/readiness",
        "200 {'verdict':{'state':'READY'},'wal_coverage':[{'summary':'One.'},{'summary':'Two.'}]}");

    run(0, "readiness billing");

    assertThat(out).contains("\nRetained WAL: One.\nRetained WAL: Two.");
  }

  @Test
  void listsOneRowPerCluster() {
    respond("/status", "200 {'clusters':[" + CLUSTER + "]}");
    respond("/readiness", "200 {'items':[{'cluster':'billing','verdict':{'state':'NOT_READY'}}]}");
    run(0, "list");
    assertThat(out)
        .isEqualTo(
            """
            CLUSTER  SERVICE      PRIMARY  REGION  STREAMING  MAX LAG  PROTECTION
            billing  writes work  a        fra     1/2        1.5 KiB  not ready for failover
            """);
    run(0, "list --tag production");
    assertThat(out).isEqualTo("No clusters found.\n");
    run(1, "list biling");
    run(3, "readiness");
  }

  @Test
  void checkListsOpenItemsAndExitsWithThreeUnlessTheyAreSkipped() {
    respond(
        "/checklist",
        """
        200 {'items':[{'id':'https','done':true,'finding':'Fine.'},
         {'id':'drill','cluster':'billing','done':false,'finding':'No drill.','fix':'Run one.'}]}
        """);

    run(3, "check");
    assertThat(out)
        .contains("1 of 2 items are done.", "billing/drill: No drill.\n  Fix: Run one.")
        .doesNotContain("Fine");
    run(0, "check --skip drill");
    assertThat(out).contains("Skipped: billing/drill").doesNotContain("Fix");
    run(0, "check --skip billing/drill -o json");
    assertThat(out).contains("\"skipped\" : true");
    run(2, "check --skip dril");
  }

  @Test
  void createKeyPrintsOnlyTheSecret() {
    respond("/keys", "201 {'key':{'name':'ann'},'secret':'fdk_1'}");

    run(0, "create-key ann --roles viewer,operator:billing");
    assertThat(out).isEqualTo("fdk_1\n");
    assertThat(requests.getLast().body()).contains("'grants':['viewer','operator:billing']");
  }

  @Test
  void showsNodesWhileOtherDetailsAreUnavailable() {
    respond("/clusters/billing/status", "200 " + CLUSTER);
    respond(
        "/clusters/billing/versions",
        "200 {'items':[{'node':'b','version':'18.6','pending_restart':[{'name':'shared_buffers'}]}]}");
    respond("/scheduled-switchovers", "503 {'detail':'No control database.'}");
    run(0, "show billing");
    assertThat(out)
        .contains("18.6", "b has a pending restart for shared_buffers", "No control database.");
  }

  @Test
  void listAndShowCommandsExplainReplicationLag() {
    String cluster =
        """
        {'name':'billing','nodes':[{'name':'b','state':'LAGGING','lag_bytes':2048,'lag_ms':12000,
         'lag_stages':{'send_bytes':0,'write_bytes':0,'flush_bytes':0,'replay_bytes':2048},
         'lag_analysis':{'label':'Blocking session','summary':'PID 42 (user a\\nb).','forecast':'Not catching up.','remedy':'End it.'}}]}
        """;
    respond("/status", "200 {'clusters':[" + cluster + "]}");
    respond("/readiness", "200 {'items':[]}");
    respond("/clusters/billing/status", "200 " + cluster);
    respond("/clusters/billing/readiness", "200 {'wal_removal':[{'summary':'In 5 min.'}]}");

    run(0, "list");
    assertThat(out)
        .endsWith(
            "billing: b is 12.0 s (2.0 KiB) behind. Cause: Blocking session. Not catching up.\n");
    run(0, "show billing");
    assertThat(out)
        .contains(
            """
            Lag:       b is 12.0 s (2.0 KiB) behind.
            Cause:     Blocking session. PID 42 (user a b).
            Stages:    send 0 B, write 0 B, flush 0 B, replay 2.0 KiB
            Forecast:  Not catching up.
            Remedy:    End it.

            WAL removal: In 5 min.
            """);
  }

  @Test
  void showCommandIncludesTheLeaseGate() {
    String status =
        "200 {'name':'billing','nodes':[],'gate':{'state':'%s','reason':%s,'limit_bytes':16777216,'exposure_bytes':2048,'exposure_ms':500.0,'commit_wait_ms':0.44,'slowed_ms':3000}}";
    respond(
        "/clusters/billing/status",
        status.formatted("CONFIRMING", null),
        status.formatted("ABSENT", null),
        status.formatted("ABSENT", "'it gets no lease'"));
    run(0, "show billing");
    assertThat(out)
        .containsPattern("Lease gate: +confirms commits")
        .contains(
            "2.0 KiB (500 ms), limit 16.0 MiB",
            "0.4 ms per commit, commits slowed for 3.0 s in total");
    run(0, "show billing");
    assertThat(out).contains("distant standby: see failover readiness and the instance's log");
    run(0, "show billing");
    assertThat(out).contains("distant standby: it gets no lease");
  }

  @Test
  void historyShowsTheLimitOfABoundedLoss() {
    respond(
        "/incidents",
        "200 {'items':[{'cluster':'billing','loss_excluded':false,'loss_limit_bytes':16777216}]}");
    run(0, "history");
    assertThat(out).contains("at most 16.0 MiB of WAL");
  }

  @Test
  void showCommandIncludesRunningOrFailedJob() {
    respond("/clusters/billing/status", "200 " + CLUSTER);
    String jobs =
        "200 {'items':[{'id':'7','cluster':'billing','kind':'RESTART','state':'%s','detail':'Waiting for c.','steps':[{'state':'COMPLETED'},{}]}]}";
    respond(
        "/clusters/billing/jobs",
        jobs.formatted("RUNNING"),
        jobs.formatted("FAILED"),
        jobs.formatted("COMPLETED"));
    run(0, "show billing");
    assertThat(out)
        .contains(
            "restart running, 1 of 2 steps completed: Waiting for c.", "wait 7 --cluster billing");
    run(0, "show billing");
    assertThat(out).contains("restart failed");
    run(0, "show billing");
    assertThat(out).doesNotContain("Job:");
  }

  @Test
  void eventsAreFilteredByClusterIncidentAndType() {
    respond(
        "/events",
        "200 {'items':[{'type':'alert.opened'},{'type':'node.rejoin_failed','reason':'disk full'}]}");
    run(0, "events a&b --incident 7 --type node");
    assertThat(requests.getLast().line()).contains("?stream=cluster%3Aa%26b&correlation=7&");
    assertThat(out).hasLineCount(2).contains("disk full");
  }

  @Test
  void escapesServerTextInTablesJsonAndErrors() throws IOException {
    String hostileText = "\\u001b[2J\\u009b1m\\r\\u202e\\nforged";
    String printablePattern = "[ -~\n]+";
    respond("/alerts", "200 {'open':[{'summary':'" + hostileText + "'}]}");
    run(0, "alerts");
    assertThat(out).matches(printablePattern).hasLineCount(2);
    run(0, "alerts -o json");
    assertThat(out).matches(printablePattern);
    JsonMapper mapper = new JsonMapper();
    assertThat(mapper.readTree(out).at("/open/0/summary"))
        .isEqualTo(mapper.readTree('"' + hostileText + '"'));
    respond("/alerts", "403 {'detail':'" + hostileText + "'}");
    run(1, "alerts");
    assertThat(err).matches(printablePattern);
  }

  @Test
  void statusCommandKeepsJsonAndExitCodeForScripts() {
    respond("/health", "503 {'status':'DOWN'}");
    run(0, "status");
    assertThat(out).isEqualTo("{\n  \"status\" : \"DOWN\"\n}\n");
    assertThat(requests.getFirst().authorization()).isNull();
    typedInput = "";
    run(3, "status --check");
    assertThat(out).startsWith("Failover Dashboard is DOWN.");
  }

  @Test
  void watchModeContinuesDuringOutageButStopsOnRevokedKey() {
    respond("/alerts", "200 {'open':[]}", "503 {}", "200 {'open':[]}", "401 {}");
    run(1, "alerts --watch -o json");
    assertThat(out).isEqualTo("{\"open\":[]}\n".repeat(2));
    assertThat(err).contains("out of date", "rejected the credentials");
  }

  @Test
  void historyReadsMorePagesAndShowsUnprovenLossAsPossible() {
    respond(
        "/incidents",
        "200 {'items':[{'cluster':'other'}],'next_cursor':'7'}",
        "200 {'items':[{'cluster':'billing','rpo_bytes':0,'loss_excluded':false}],'next_cursor':'8'}");
    run(0, "history billing --limit 1");
    assertThat(requests.getLast().line()).endsWith("cursor=7");
    assertThat(out).hasLineCount(2).contains("possible");
  }

  @Test
  void historyShowsRestartAsUnavailablePrimaryWithItsOutage() {
    respond(
        "/incidents",
        """
        200 {'items':[
         {'kind':'FAILOVER','state':'RECOVERED','ended_at':'2026-12-20T03:00:09.600Z','phases':[
          {'phase':'SUSPECTED','elapsed_ms':0},{'phase':'RECOVERED','elapsed_ms':2200},
          {'phase':'SUSPECTED','elapsed_ms':6000,'at':'2026-12-20T03:00:06Z'},
          {'phase':'RECOVERED','elapsed_ms':9600}]},
         {'kind':'FAILOVER','state':'BLOCKED','phases':[{'phase':'SUSPECTED'}]},
         {'kind':'FAILOVER','state':'RESOLVED','new_primary':'b','rto_ms':900,'client_outage_ms':1500}]}
        """);
    run(0, "history");
    assertThat(out)
        .containsPattern("primary unavailable +recovered .* up to 5.8 s")
        .containsPattern("primary unavailable +blocked .* ongoing")
        .containsPattern("failover +resolved .* 1.5 s");
  }

  @Test
  void historyShowsDataLossOfUnknownSizeAsPossible() {
    respond(
        "/incidents",
        "200 {'items':[{'cluster':'billing','rpo_bytes':null,'loss_excluded':false}]}");
    run(0, "history");
    assertThat(out).contains("possible");
  }

  @Test
  void historyShowsNoLossOnlyWithProof() {
    respond(
        "/incidents",
        """
        200 {'items':[
         {'cluster':'isolated','loss_excluded':false,'loss_unverified':true},
         {'cluster':'inspected','loss_excluded':false,'lost_transactions':112},
         {'cluster':'exempt','loss_excluded':true,'rpo_bytes':null}]}
        """);
    run(0, "history");
    assertThat(out)
        .containsPattern("isolated .*not yet ruled out")
        .containsPattern("inspected .*at least 112 transactions")
        .containsPattern("exempt .*possible");
  }

  @Test
  void degradedNetworkIsNotShownAsHealthy() {
    String cluster =
        """
        {'name':'billing','diagnosis':{'kind':'HEALTHY'},
         'degradation':{'cause':'Region fra is degraded.','effect':'Commits are slow.','action':'Evacuate fra.'}}
        """;
    respond("/status", "200 {'clusters':[" + cluster + "," + cluster + "]}");
    respond("/readiness", "200 {'items':[]}");
    respond("/clusters/billing/status", "200 " + cluster);
    for (String command : List.of("list", "show billing")) {
      run(0, command);
      assertThat(out)
          .contains("writes work")
          .doesNotContain("healthy")
          .containsOnlyOnce("Region fra is degraded. Commits are slow. Evacuate fra.");
    }
  }
}
