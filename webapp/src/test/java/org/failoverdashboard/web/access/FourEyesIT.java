package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a failover request waits for a second user's approval. The primary of an asynchronous
 * cluster is killed and is not replaced automatically.
 */
@Tag("access")
final class FourEyesIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final RunningSystem SYSTEM = RunningSystem.get();
  private static final String FAILOVER_REQUEST = "{\"reason\":\"the host burns\"}";

  private static Staff staff;
  private static Visitor ann;
  private static Visitor bob;
  private static Visitor guest;
  private static Visitor otherClusterUser;

  @BeforeAll
  static void disableAutomaticFailover() throws Exception {
    staff = new Staff(SYSTEM.dashboard().program());
    ann = staff.createUser("eyes.ann", "operator:catalog");
    bob = staff.createUser("eyes.bob", "operator:catalog");
    guest = staff.createUser("eyes.guest", "viewer:catalog");
    otherClusterUser = staff.createUser("eyes.elsewhere", "operator:orders");
    updatePolicy("\"automatic_failover\":false,\"approval_required\":true,\"approval_minutes\":5,");
  }

  @AfterAll
  static void restorePolicy() throws Exception {
    updatePolicy("\"automatic_failover\":true,\"approval_required\":false,");
    SYSTEM.dashboard().awaitHealthy();
  }

  @Test
  void lossyFailoverRunsAfterSecondUserApproves() throws Exception {
    SYSTEM.dashboard().awaitHealthy();
    LabNode deadPrimary = SYSTEM.catalog().primary().orElseThrow();
    deadPrimary.server().killHost();
    awaitPrimaryFailure();

    JsonNode operation =
        parseBody(ann.rest("POST", "/clusters/catalog/failover", FAILOVER_REQUEST))
            .get("operation");
    String id = operation.get("id").asText();
    assertThat(operation.get("state").asText()).isEqualTo("AWAITS_APPROVAL");
    assertThat(operation.at("/approval/loss").asText()).contains("at risk");
    assertSelfApprovalRejected(id);
    assertHiddenFromUnauthorized(id);

    assertThat(parseBody(bob.rest("GET", "/approvals", "")).at("/items/0/id").asText())
        .isEqualTo(id);
    JsonNode now = parseBody(bob.rest("GET", "/operations/" + id + "/approval", ""));
    assertThat(now.get("yours").asBoolean()).isFalse();
    assertThat(now.at("/decision/outcome").asText()).isEqualTo("FAIL_OVER");
    assertThat(approve(bob, id, "{\"bytes_at_risk\":0}").statusCode()).isEqualTo(400);
    String approval =
        "{\"reason\":\"I saw it\",\"bytes_at_risk\":" + now.get("bytes_at_risk") + "}";
    assertThat(approve(bob, id, approval).statusCode()).isEqualTo(204);
    assertThat(approve(bob, id, approval).statusCode()).isEqualTo(409);

    SYSTEM.awaitCondition("the failover", () -> state(id).equals("COMPLETED"));
    assertThat(SYSTEM.catalog().primary().map(LabNode::name))
        .get()
        .isNotEqualTo(deadPrimary.name());
    String events = bob.rest("GET", "/events?stream=cluster:catalog&limit=200", "").body();
    assertThat(events)
        .contains(
            "operation.ordered", "operation.awaits_approval", "operation.approved", "I saw it");
    SYSTEM.dashboard().awaitHealthy();
  }

  @Test
  void deniedFailoverIsNotExecuted() throws Exception {
    SYSTEM.dashboard().awaitHealthy();
    LabNode deadPrimary = SYSTEM.catalog().primary().orElseThrow();
    deadPrimary.server().killHost();
    awaitPrimaryFailure();
    String id =
        parseBody(ann.rest("POST", "/clusters/catalog/failover", FAILOVER_REQUEST))
            .at("/operation/id")
            .asText();

    String reason = "{\"reason\":\"the host comes back\"}";
    assertThat(bob.rest("POST", "/operations/" + id + "/deny", reason).statusCode()).isEqualTo(204);

    JsonNode deniedOperation = parseBody(ann.rest("GET", "/operations/" + id, ""));
    assertThat(deniedOperation.get("state").asText()).isEqualTo("DENIED");
    assertThat(deniedOperation.get("outcome").asText()).contains("eyes.bob", "the host comes back");
    assertThat(parseBody(bob.rest("GET", "/approvals", "")).get("items")).isEmpty();
    deadPrimary.server().start();
    SYSTEM.dashboard().awaitHealthy();
    assertThat(SYSTEM.catalog().primary().map(LabNode::name)).contains(deadPrimary.name());
  }

  private static void assertSelfApprovalRejected(String id) throws Exception {
    String approval = "{\"reason\":\"I am sure\",\"bytes_at_risk\":1000000000}";
    assertThat(approve(ann, id, approval).body()).contains("another user must approve it");
    JsonNode createdKey =
        parseBody(
            staff
                .admin()
                .rest("POST", "/keys", "{\"name\":\"eyes-key\",\"grants\":[\"operator\"]}"));
    Visitor key = new Visitor("key", ann.base(), "Bearer " + createdKey.get("secret").asText());
    assertThat(approve(key, id, approval).statusCode()).isEqualTo(403);
    staff.admin().delete("/keys/" + createdKey.at("/key/id").asText(), "1");
    assertThat(state(id)).isEqualTo("AWAITS_APPROVAL");
  }

  private static void assertHiddenFromUnauthorized(String id) throws Exception {
    String approval = "{\"reason\":\"yes\",\"bytes_at_risk\":1000000000}";
    assertThat(approve(guest, id, approval).statusCode()).isEqualTo(403);
    assertThat(approve(otherClusterUser, id, approval).statusCode()).isEqualTo(404);
    assertThat(parseBody(otherClusterUser.rest("GET", "/approvals", "")).get("items")).isEmpty();
    assertThat(guest.rest("GET", "/approvals", "").statusCode()).isEqualTo(403);
  }

  private static HttpResponse<String> approve(Visitor approver, String id, String approval)
      throws Exception {
    return approver.rest("POST", "/operations/" + id + "/approve", approval);
  }

  private static void awaitPrimaryFailure() throws Exception {
    String dryRunRequest = "{\"reason\":\"to see\",\"dry_run\":true}";
    AtomicReference<String> preview = new AtomicReference<>("");
    Eventually.holds(
        () -> "a failover is possible: " + preview.get(),
        Eventually.TIMEOUT,
        () -> {
          preview.set(ann.rest("POST", "/clusters/catalog/failover", dryRunRequest).body());
          return preview.get().contains("\"FAIL_OVER\"");
        });
  }

  private static void updatePolicy(String overrides) throws Exception {
    String path = "/clusters/catalog/policy";
    String version = staff.admin().rest("GET", path, "").headers().firstValue("ETag").orElseThrow();
    String body =
        "{%s\"max_loss_bytes\":16777216,\"cool_down_ms\":0,\"warm_up_ms\":0,\"silence_limit_ms\":3000}"
            .formatted(overrides);
    assertThat(staff.admin().put(path, version, body)).isEqualTo(200);
  }

  private static String state(String id) throws Exception {
    return parseBody(ann.rest("GET", "/operations/" + id, "")).get("state").asText();
  }

  private static JsonNode parseBody(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return JSON.readTree(response.body());
  }
}
