package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.LoadState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.web.access.AccessRule;
import org.failoverdashboard.web.access.PermissionTable;
import org.failoverdashboard.web.system.WebhookInbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every changing endpoint has a control or a stated exception, and a control is offered to exactly
 * the users who may call its endpoint. Stubbed responses create the states that need each control.
 */
@Tag("pages")
final class EveryControlIT extends BrowserTestBase {
  /**
   * Each page is followed by its endpoints and their controls. A control is a selector, or a label
   * in quotes. With {@code ?paused}, the cluster and the evacuation are paused.
   */
  private static final String CONTROLS =
      """
      /clusters/orders
        POST /clusters/{}/switchover                     #actions [data-do=switchover]
        POST /clusters/{}/failover                       #actions [data-do=failover]
        POST /clusters/{}/drill                          #actions [data-do=drill]
        POST /clusters/{}/adopt                          #actions [data-do=adopt]
        POST /clusters/{}/commit-alone                   #actions [data-do=commit-alone]
        POST /clusters/{}/pause                          'Pause automatic actions'
        POST /clusters/{}/scheduled-switchovers          #actions [data-do=set]
        POST /clusters/{}/scheduled-switchovers/{}/cancel  [data-do=call-off]
        POST /clusters/{}/nodes/{}/maintenance           #topology [data-do=maintenance]
        POST /clusters/{}/nodes/{}/rebuild               #topology [data-do=rebuild]
        POST /clusters/{}/restart                        [data-job-action=restart]
        POST /clusters/{}/jobs/{}/cancel                 [data-job-action=cancel]
        POST /clusters/{}/jobs/{}/resume                 [data-job-action=resume]
        POST /alerting/silences                          #actions [data-do=silence-cluster]
        DELETE /alerting/silences/{}                     [data-do=end-silence]
      /clusters/orders/readiness?paused
        POST /clusters/{}/resume                         'Resume automatic actions'
        POST /clusters/{}/nodes/{}/rejoin                #readiness [data-do=rejoin]
        POST /clusters/{}/take-over                      #readiness [data-do=take-over]
        POST /clusters/{}/archive-gap/dismiss            #readiness [data-do=dismiss-archive-gap]
        POST /clusters/{}/accept-no-archiving            #readiness [data-do=accept-no-archiving]
      /clusters/orders/clients
        POST /clusters/{}/dependents/{}/dismiss          [data-dismiss]
      /alerts
        POST /alerts/{}/acknowledge                      [data-do=acknowledge]
        POST /alerting/silences                          [data-do=silence]
        POST /alerting/silences                          [data-do=new-silence]
        DELETE /alerting/silences/{}                     [data-do=end-silence]
        POST /circuit-breaker/release                    [data-do=release]
        DELETE /simulations                              [data-do=stop-all]
        DELETE /simulations/{}                           [data-do=stop]
        POST /operations/{}/approve                      [data-do=approval]
        POST /operations/{}/deny                         [data-do=approval]
      /regions/eu-central-1
        POST /regions/{}/evacuate                        #actions [data-do=evacuate]
        POST /regions/{}/drill                           #actions [data-do=drill]
      /regions/us-east-1
        POST /regions/{}/return                          #actions [data-do=return]
      /moves/MOVE
        POST /moves/{}/pause                             #actions [data-do=pause]
      /moves/MOVE?paused
        POST /moves/{}/resume                            #actions [data-do=resume]
        POST /moves/{}/end                               #actions [data-do=end]
        POST /moves/{}/retry                             #actions [data-do=retry]
      /incidents/INCIDENT
        POST /incidents/{}/acknowledge                   [data-do=take]
        POST /incidents/{}/loss-review                   'Mark as reviewed'
        POST /clusters/{}/redecide                       'Re-evaluate'
      /incidents/INCIDENT/report
        POST /incidents/{}/notes                         'Add note'
        POST /incidents/{}/follow-ups                    'Add follow-up'
        POST /incidents/{}/follow-ups/{}/done            'Mark as done'
      /simulate
        POST /simulations                                'Simulate'
      /inventory/import
        POST /inventory/import                           'Preview changes'
      /inventory/new-region
        POST /regions                                    'Save'
      /inventory/regions/eu-central-1
        PUT /regions/{}                                  'Save'
        DELETE /regions/{}                               'Delete region'
      /inventory/new-cluster
        POST /clusters                                   'Create'
      /inventory/discover
        POST /clusters/discover                          'Discover nodes'
      /inventory/clusters/catalog
        PUT /clusters/{}                                 'Save'
        PUT /clusters/{}/policy                          'Save'
        DELETE /clusters/{}                              'Delete this cluster'
        POST /clusters/{}/synchronous-replication        'Enable synchronous replication'
        DELETE /clusters/{}/synchronous-replication      'Restore previous settings'
      /inventory/clusters/orders/new-node
        POST /clusters/{}/nodes                          'Save'
      /inventory/clusters/orders/nodes/orders-us-east-1
        PUT /clusters/{}/nodes/{}                        'Save'
        DELETE /clusters/{}/nodes/{}                     'Delete node'
      /settings/alerts
        PUT /alerting/channels/{}                        'Save channel'
        DELETE /alerting/channels/{}                     'Delete channel'
        POST /alerting/channels/{}/test                  'Send test notification'
        PUT /alerting/routes                             'Add route'
      /access/new-user
        POST /users                                      'Save'
      /access/users/pages.admin
        PUT /users/{}                                    'Save'
        DELETE /users/{}                                 'Delete user'
        POST /users/{}/sign-out                          'Sign out everywhere'
      /access/keys
        POST /keys                                       'Create key'
        POST /keys/{}/rotate                             'Rotate secret'
        DELETE /keys/{}                                  'Revoke key'
      /account
        POST /me/password                                'Change password'
        POST /me/sign-out                                'Sign out everywhere'
        DELETE /me/sessions/{}                           'Revoke session'
      """;

  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "PUT /clusters/{}/nodes/{}/host-access",
          "Only failover setup calls it, after it has installed the key and read the host keys.",
          "DELETE /clusters/{}/nodes/{}/host-access",
          "It leaves the key on the host, and only failover setup can undo it. Both need a shell.");

  /** Responses by API path. They take a past time, a future time and the state of the move. */
  private static final String STUBS =
      """
      {"alerts": {"ended": [], "open": [{"id": "1", "key": "orders/lag", "kind": "lag", "subject": "orders",
           "cluster": "orders", "severity": "WARNING", "summary": "A standby lags", "opened_at": "%1$s", "told": []}],
         "silences": [{"id": "2", "matching": {"clusters": ["orders"]}, "ends_at": "%2$s", "by": "bob", "reason": "disks"}]},
       "approvals": {"items": [{"id": "3", "cluster": "orders", "reason": "fire", "ordered_at": "%1$s",
         "ordered_by": {"name": "bob"}, "approval": {"until": "%2$s", "loss": "unknown"}}]},
       "scheduled-switchovers": {"items": [{"id": "4", "cluster": "orders", "state": "TO_COME", "begins_at": "%2$s",
         "ends_at": "%2$s", "ordered_by": {"name": "bob"}, "reason": "disks"}]},
       "clusters/orders/jobs": {"items": [{"id": "5", "kind": "RESTART", "state": "FAILED", "reason": "upgrade",
         "requested_by": {"name": "bob"}, "requested_at": "%1$s", "ended_at": "%1$s", "detail": "Timeout", "steps": []}]},
       "clusters/orders/dependents": {"items": [{"id": "6", "description": "the shop", "status": "ACTIVE"}]},
       "moves/MOVE": {"moved": 0, "left": 1, "outages": [], "move": {"id": "7", "kind": "EVACUATE", "state": "%3$s",
         "place": "us-east-1", "regions": ["us-east-1"], "closed": true, "reason": "racks", "ordered_at": "%1$s",
         "ordered_by": {"name": "bob"}, "ended_at": null, "clusters": [{"cluster": "orders", "state": "LEFT"}]}}}
      """;

  private static final String FLEET_STATE =
      """
      {"type": "snapshot", "epoch": "controls", "seq": 1, "at": "%1$s",
       "degraded": [{"part": "storm_brake", "reason": "Many clusters are failing."}],
       "simulations": [{"id": "8", "summary": "An outage", "ends_at": "%2$s", "by": {"name": "bob"}, "reason": "drill"}]}
      """;

  private static final JsonMapper JSON = new JsonMapper();

  private final Instant now = system.time().now();
  private final Instant later = now.plusSeconds(3_600);
  private final List<Runnable> cleanUps = new ArrayList<>();
  private boolean paused;

  private record Control(String page, String endpoint, String selector) {
    AccessRule rule() {
      String[] methodAndPath = endpoint.split(" ", 2);
      return PermissionTable.rest(methodAndPath[0], methodAndPath[1]).orElseThrow();
    }
  }

  @Override
  void tidyUp() {
    cleanUps.forEach(Runnable::run);
  }

  @Test
  void everyChangingEndpointHasAControlOrAnException() {
    assertThat(
            Stream.concat(
                controls().stream().map(Control::endpoint).distinct(),
                EXCEPTIONS.keySet().stream()))
        .containsExactlyInAnyOrderElementsOf(
            PermissionTable.all().stream()
                .filter(it -> it.way() == AccessRule.EntryPointType.REST)
                .map(AccessRule::name)
                .filter(it -> !it.startsWith("GET "))
                .toList());
  }

  @ParameterizedTest
  @EnumSource
  void controlsAreOfferedToExactlyThoseWhoMayUseThem(PageUser user) throws Exception {
    String incident = system.ensureOrdersIncident();
    String move = system.ensureMove();
    cleanUps.add(() -> user.delete(system));
    user.signIn(system, dashboardBrowser);
    createSubjects(incident);
    stubCluster(incident);
    SoftAssertions softly = new SoftAssertions();
    String openPage = "";
    for (Control control : controls()) {
      String path = control.page().replace("INCIDENT", incident).replace("MOVE", move);
      boolean mayUse = user.mayUse(control.rule());
      if (!user.mayUse(PermissionTable.page(path.replace("?paused", "")).orElseThrow())) {
        softly.assertThat(mayUse).as("%s is on a page that is denied", control).isFalse();
        continue;
      }
      if (!path.equals(openPage)) {
        openPage = path;
        paused = path.endsWith("?paused");
        stubLists(move);
        dashboardBrowser.open(path).awaitLive();
        page.waitForLoadState(LoadState.NETWORKIDLE);
      }
      softly.assertThat(isOffered(control, mayUse)).as("%s is offered", control).isEqualTo(mayUse);
    }
    softly.assertThat(dashboardBrowser.errors()).isEmpty();
    softly.assertAll();
  }

  @Test
  void inventoryLinksTheMinimalExport() {
    dashboardBrowser.signIn("/inventory").awaitLive();
    Locator link = page.getByText("Minimal export");

    assertThat(link.count()).isOne();
    assertThat(page.waitForDownload(link::click).path())
        .hasContent(client.get("/api/v1/inventory?minimal=true").asText());
  }

  @Test
  void incompleteFailbackHasANoticeUntilItIsHidden() throws IOException {
    stub(
        "moves",
        JSON.readTree(
            """
            {"items": [{"id": "1", "kind": "RETURN", "state": "LEFT_BEHIND", "place": "eu-north-1",
              "regions": ["eu-north-1"], "ended_at": "2026-12-20T03:00:00Z",
              "clusters": [{"cluster": "orders", "state": "LEFT", "home": "orders-north"}]}]}
            """));
    dashboardBrowser.signIn("/incidents").awaitLive();
    Locator notice = page.locator("[data-failback]");
    assertThat(notice).containsText("without orders");
    dashboardBrowser.checkPageAtAllWidths("failback-incomplete");

    notice.locator("[data-do=hide-failback]").click();
    assertThat(notice).hasCount(0);
    dashboardBrowser.open("/alerts").awaitLive();
    page.waitForLoadState(LoadState.NETWORKIDLE);
    assertThat(notice).hasCount(0);
  }

  private static List<Control> controls() {
    List<Control> controls = new ArrayList<>();
    String page = "";
    for (String line : CONTROLS.lines().toList()) {
      if (line.startsWith("/")) {
        page = line;
        continue;
      }
      String[] columns = line.strip().split(" {2,}", 2);
      String selector =
          columns[1].startsWith("'") ? ".button:has-text(" + columns[1] + ")" : columns[1];
      controls.add(new Control(page, columns[0], selector));
    }
    return controls;
  }

  /** Opens the menus and sections first, and gives an expected control time to appear. */
  private boolean isOffered(Control control, boolean expected) {
    Locator visible = page.locator("main " + control.selector() + ":visible");
    for (int attempt = 0; attempt < (expected ? 30 : 1); attempt++) {
      page.evaluate("document.querySelectorAll('main details').forEach((it) => it.open = true)");
      if (visible.count() > 0) {
        return true;
      }
      page.waitForTimeout(100);
    }
    return false;
  }

  /** Creates what the forms need in order to show all their controls. */
  private void createSubjects(String incident) {
    String followUps = "/api/v1/incidents/" + incident + "/follow-ups";
    String followUp =
        client
            .send("POST", followUps, "{\"what\": \"Find the controls\", \"owner\": \"admin\"}")
            .body()
            .path("id")
            .asText();
    cleanUps.add(() -> client.send("POST", followUps + "/" + followUp + "/done", "{}"));
    String key =
        client
            .send("POST", "/api/v1/keys", "{\"name\": \"controls\", \"grants\": [\"viewer\"]}")
            .body()
            .at("/key/id")
            .asText();
    cleanUps.add(() -> client.send("DELETE", "/api/v1/keys/" + key, ""));
    String channel = "/api/v1/alerting/channels/controls";
    WebhookInbox inbox = WebhookInbox.open();
    client.send("PUT", channel, "{\"address\": \"%s\"}".formatted(inbox.address()));
    cleanUps.add(() -> client.send("DELETE", channel, ""));
    cleanUps.add(inbox::close);
  }

  private void stubLists(String move) throws IOException {
    JsonNode stubs = JSON.readTree(STUBS.formatted(now, later, paused ? "HELD" : "MOVING"));
    stubs.forEachEntry((path, body) -> stub(path.replace("MOVE", move), body));
    ObjectNode moves = JSON.createObjectNode();
    moves.putArray("items").add(stubs.path("moves/MOVE").path("move"));
    stub("moves", moves);
  }

  /** Adds the faults to real responses, which keeps the stubs short. */
  private void stubCluster(String incident) throws IOException {
    ObjectNode definition = (ObjectNode) client.get("/api/v1/clusters/orders");
    definition.withObject("/policy").put("drills_allowed", true);
    stub("clusters/orders", definition);

    ObjectNode readiness = (ObjectNode) client.get("/api/v1/clusters/orders/readiness");
    for (String fix : List.of("REJOIN", "TAKE_OVER", "DISMISS_GAP", "ACCEPT_NO_ARCHIVING")) {
      ObjectNode finding = readiness.withArray("/findings").addObject().put("fix", fix);
      finding.put("check", fix).put("node", "orders-us-east-1").put("consequence", "A fault.");
    }
    stub("clusters/orders/readiness", readiness);

    ObjectNode snapshot = (ObjectNode) client.get("/api/v1/status");
    snapshot.setAll((ObjectNode) JSON.readTree(FLEET_STATE.formatted(now, later)));
    ObjectNode open = (ObjectNode) client.get("/api/v1/incidents/" + incident);
    snapshot.putArray("incidents").add(open.putNull("ended_at").put("loss_unreviewed", true));
    ObjectNode orders =
        (ObjectNode)
            snapshot
                .path("clusters")
                .valueStream()
                .filter(it -> it.path("name").asText().equals("orders"))
                .findFirst()
                .orElseThrow();
    orders.withObject("/diagnosis").put("kind", "COMMITS_STALLED");
    orders.withObject("/nodes/1").put("state", "STRAY");
    var _ =
        new FakeLiveSocket(
            dashboardBrowser,
            () -> {
              orders.put("paused", paused);
              return snapshot.toString();
            });
  }

  /** The latest stub of a path applies. */
  private void stub(String path, JsonNode body) {
    page.route("**/api/v1/" + path, route -> DashboardBrowser.respond(route, body.toString()));
  }
}
