package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.AdminRestClient.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the precondition of operations in the API. EveryDialogIT covers each dialog's conflict. */
@Tag("forms")
final class PreviewDigestIT {
  private static final String ORDERS = "/clusters/orders";
  private static final String DRY_RUN = "{\"reason\": \"a preview\", \"dry_run\": true}";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardClient client = system.dashboard().client();
  private final AdminRestClient rest = new AdminRestClient(system.dashboard().program());

  @BeforeEach
  @AfterEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void writesDoNotChangeAnyDigest() throws Exception {
    SqlClient primary = SqlClient.on(system.orders().primary().orElseThrow());
    List<String> before = digests();
    assertThat(before)
        .allMatch(digest -> digest.matches("\\p{XDigit}{24}"))
        .doesNotHaveDuplicates();
    try {
      primary.execute("create table digest_load (n int)");
      for (int round = 0; round < 5; round++) {
        primary.execute(
            "set synchronous_commit = off",
            "insert into digest_load select generate_series(1, 20000)");
        assertThat(digests()).isEqualTo(before);
      }
    } finally {
      primary.execute("drop table digest_load");
    }
  }

  @Test
  void resentRequestReturnsItsOperationAndANewOneIsRefused() throws Exception {
    String path = ORDERS + "/switchover?preview_digest=" + dryRunDigest(ORDERS + "/switchover");
    JsonNode id = submit(path, "digest-once").json().at("/operation/id");
    system.awaitCondition(
        "the switchover",
        () ->
            client
                .get("/api/v1/operations/" + id.asText())
                .path("state")
                .asText()
                .equals("COMPLETED"));
    awaitHealthy();

    Answer resent = submit(path, "digest-once");
    assertThat(resent.status()).isEqualTo(202);
    assertThat(resent.json().at("/operation/id")).isEqualTo(id);
    assertThat(submit(path, "digest-twice").status()).isEqualTo(412);
    assertThat(client.get("/api/v1/operations").at("/items/0/id")).isEqualTo(id);
  }

  @Test
  void resumeCannotEndALaterPause() throws Exception {
    assertThat(
            submit(ORDERS + "/pause?preview_digest=" + digest(ORDERS + "/pause-preview"), "a")
                .status())
        .isEqualTo(200);
    try {
      String first = digest(ORDERS + "/resume-preview");
      submit(ORDERS + "/resume", "b");
      submit(ORDERS + "/pause", "c");

      assertThat(submit(ORDERS + "/resume?preview_digest=" + first, "d").status()).isEqualTo(412);
      assertThat(rest.get(ORDERS).json().path("paused").asBoolean()).isTrue();
      assertThat(
              submit(ORDERS + "/resume?preview_digest=" + digest(ORDERS + "/resume-preview"), "e")
                  .status())
          .isEqualTo(200);
    } finally {
      submit(ORDERS + "/resume", "f");
    }
  }

  @Test
  void synchronousReplicationIsBoundToThePreviewedChoice() throws Exception {
    String path = "/clusters/catalog/synchronous-replication?goal=node&on_no_standby=";
    String before = system.inventory();

    assertThat(submit(path + "block&preview_digest=" + digest(path + "continue"), "g").status())
        .isEqualTo(412);
    assertThat(system.inventory()).isEqualTo(before);
  }

  private List<String> digests() throws Exception {
    String node = ORDERS + "/nodes/" + RunningSystem.standbyOf(system.orders()).name();
    return List.of(
        dryRunDigest(ORDERS + "/switchover"),
        dryRunDigest(ORDERS + "/failover"),
        dryRunDigest(ORDERS + "/restart"),
        dryRunDigest(node + "/rebuild"),
        dryRunDigest("/regions/" + system.orders().primary().orElseThrow().region() + "/evacuate"),
        digest(ORDERS + "/resume-preview"),
        digest(node + "/maintenance-preview"),
        digest(ORDERS + "/synchronous-replication"));
  }

  private String digest(String path) throws Exception {
    return rest.get(path).json().path("preview_digest").asText();
  }

  private String dryRunDigest(String path) throws Exception {
    return rest.post(path, "application/json", DRY_RUN).json().path("preview_digest").asText();
  }

  private Answer submit(String path, String key) throws Exception {
    return rest.send(
        rest.requestTo(path)
            .header("Content-Type", "application/json")
            .header("Idempotency-Key", key)
            .POST(BodyPublishers.ofString("{\"reason\": \"a test\"}")));
  }
}
