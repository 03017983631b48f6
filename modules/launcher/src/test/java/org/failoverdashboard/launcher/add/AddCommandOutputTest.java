package org.failoverdashboard.launcher.add;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.launcher.LauncherException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddCommandOutputTest {
  private static final ServerArgument SERVER_ARGUMENT = ServerArgument.parse("db1:5433");
  private static final String FAILOVER_OFF_FINDING =
      "{'check':'automatic-failover-off','severity':'FORBIDS_FAILOVER','node':null,"
          + "'consequence':'Nobody.','remedy':'Switch it on.','statement':null}";
  private static final String NO_REWIND_FINDING =
      "{'check':'no-rewind','severity':'LONG_WAY_BACK','node':'a','consequence':'A copy.',"
          + "'remedy':'Hints.','statement':'ALTER SYSTEM SET wal_log_hints = on'}";

  private static String report(String ready, String findings) throws JsonProcessingException {
    return report(ready, findings, "{'decision':{'outcome':'FAIL_OVER'}}");
  }

  private static String report(String ready, String findings, String explanation)
      throws JsonProcessingException {
    return AddCommandOutput.describeReadiness(
        "billing",
        json("{'ready':" + ready + ",'findings':[" + findings + "]}"),
        json(explanation),
        SERVER_ARGUMENT);
  }

  private static JsonNode json(String text) throws JsonProcessingException {
    return new JsonMapper().readTree(text.replace('\'', '"'));
  }

  @Test
  void printsStatementAndNodeForEachFinding() throws JsonProcessingException {
    assertThat(report("true", NO_REWIND_FINDING))
        .contains("delays rejoin: A copy.", "In psql on a:\n    ALTER SYSTEM SET wal")
        .endsWith("billing could be failed over now.");
  }

  /** Findings last, and a cool-down passes. */
  @Test
  void reportsTemporaryFailoverBlock() throws JsonProcessingException {
    String refusalJson =
        "{'decision':{'outcome':'REFUSE','reason':'it cools down'},'acts_in_ms':%s}";

    assertThat(report("true", "", refusalJson.formatted(30_001)))
        .isEqualTo("billing is ready, but failover is delayed for 31 s: it cools down.");
    assertThat(report("true", "", refusalJson.formatted("null")))
        .isEqualTo("billing is ready, but failover is currently blocked: it cools down.");
  }

  @Test
  void offersAutomaticFailoverWhenOtherwiseReady() throws JsonProcessingException {
    assertThat(report("false", FAILOVER_OFF_FINDING + "," + NO_REWIND_FINDING))
        .endsWith("./failover add db1:5433 --automatic on");
    assertThat(
            report(
                "false",
                FAILOVER_OFF_FINDING + "," + FAILOVER_OFF_FINDING.replace("automatic", "x")))
        .endsWith("then run this again.")
        .doesNotContain("null");
  }

  @Test
  void offersDataLossPolicyOptions() throws JsonProcessingException {
    String lossFinding = FAILOVER_OFF_FINDING.replace("automatic-failover-off", "loss-not-allowed");

    assertThat(report("false", FAILOVER_OFF_FINDING + "," + lossFinding))
        .contains(
            "./failover add db1:5433 --lose-nothing on ",
            "./failover add db1:5433 --max-loss-bytes 16777216 ");
  }

  @Test
  void printsTheVerdictIfNoFindingBlocksFailover() throws JsonProcessingException {
    String finding = NO_REWIND_FINDING.replace("LONG_WAY_BACK", "HOLDS_WRITES_UP");

    assertThat(report("false,'verdict':{'reason':'Commits would block.'}", finding))
        .endsWith("billing is not ready for failover: Commits would block.");
  }

  @Test
  void printsHaproxyLineForEachNode() throws IOException {
    String section = "listen billing\\n  mode tcp\\n  server a 10.1.0.4\\n  server b 10.2.0.4\\n";

    assertThat(AddCommandOutput.haproxyLines(json("{'settings':[{'text':'" + section + "'}]}")))
        .contains(":\n\n  server a 10.1.0.4\n  server b 10.2.0.4\n\n");
  }

  @Test
  void printsValidationErrorsByField() throws JsonProcessingException {
    assertThat(
            ApiClient.describeProblem(
                json("{'detail':'d','errors':[{'field':'host','reason':'is unavailable'}]}")))
        .isEqualTo("host is unavailable");
    assertThat(ApiClient.describeProblem(json("{'detail':'Not now.','errors':[]}")))
        .isEqualTo("Not now.");
  }

  @ParameterizedTest
  @ValueSource(strings = {":5432", "db1:", "db1:x"})
  void rejectsInvalidServerAddress(String text) {
    assertThatThrownBy(() -> ServerArgument.parse(text)).isInstanceOf(LauncherException.class);
  }
}
