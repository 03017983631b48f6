package org.failoverdashboard.web.page;

import java.util.List;
import org.failoverdashboard.web.access.Staff;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * One action of a form, as a user performs it.
 *
 * @param name its row in the permission table
 * @param prepare what it needs besides {@link FormFixture#create}
 * @param input field names and values, alternating; {@code #1} is the first option after the prompt
 * @param preview the button to press first; empty if there is none
 * @param typedName confirms it; empty for a checkbox, and null if it is not destructive
 * @param changeSubject changes what the page showed; null if the action depends on nothing shown
 */
record FormAction(
    String name,
    String path,
    String button,
    boolean changes,
    ThrowingConsumer<FormFixture> prepare,
    List<String> input,
    String preview,
    @Nullable String typedName,
    @Nullable ThrowingConsumer<FormFixture> changeSubject) {

  private static final String CLUSTER = "/inventory/clusters/spare";
  private static final String NODE = CLUSTER + "/nodes/" + FormFixture.STANDBY;
  private static final String REGION = "/inventory/regions/spare-1";
  private static final String USER = "/access/users/form.other";
  private static final String ALERTS = "/settings/alerts";
  private static final String NEW_PASSWORD = "a rather long new password";

  /** Lists every action of the permission table. The paths and input can depend on the fixture. */
  static List<FormAction> all(FormFixture fixture) {
    String incident = "/incidents/" + fixture.system.ensureIncident();
    String report = incident + "/report";
    String user = fixture.cluster.dashboardRole().user();
    String password = fixture.cluster.dashboardRole().password();
    String primaryPort = String.valueOf(fixture.port(FormFixture.PRIMARY));
    String standbyPort = String.valueOf(fixture.port(FormFixture.STANDBY));
    String pooler = CLUSTER + "/clients?edit=127.0.0.1:" + fixture.unusedPort;
    String dns = CLUSTER + "/clients?edit=dns";
    ThrowingConsumer<FormFixture> editCluster = it -> it.addCluster("tags: [elsewhere]");
    ThrowingConsumer<FormFixture> editRegion =
        it -> it.importYaml("regions: [{code: spare-1, latitude: 2, longitude: 2}]");
    ThrowingConsumer<FormFixture> disableUser =
        it -> it.send("PUT", "/users/form.other", "{'disabled': true}");
    ThrowingConsumer<FormFixture> rotateKey = it -> it.send("POST", it.keyPath() + "/rotate", "{}");
    ThrowingConsumer<FormFixture> editRoutes =
        it ->
            it.send(
                "PUT", "/alerting/routes", "[{'channels': ['unused']}, {'channels': ['routed']}]");
    ThrowingConsumer<FormFixture> editChannel =
        it ->
            it.send(
                "PUT",
                "/alerting/channels/unused",
                "{'address': 'http://127.0.0.1:%d/'}".formatted(it.unusedPort));
    ThrowingConsumer<FormFixture> deleteCluster = it -> it.delete("/clusters/spare");
    return List.of(
        change("regionPage.save", REGION, "save", "name", "Renamed").boundTo(editRegion),
        change("regionPage.delete", REGION, "delete").confirmedBy("spare-1").boundTo(editRegion),
        change("inventoryClusterPage.save", CLUSTER, "save", "tags", "renamed")
            .boundTo(editCluster),
        change(
                "inventoryClusterPage.loseNothing",
                CLUSTER,
                "lose-nothing",
                "without_standby",
                "continue")
            .boundTo(editCluster),
        change("inventoryClusterPage.waitNoMore", CLUSTER, "wait-no-more")
            .confirmedBy("")
            .after(FormFixture::enableSynchronousReplication)
            .boundTo(editCluster),
        change("inventoryClusterPage.delete", CLUSTER, "delete")
            .previewedBy("preview-delete")
            .confirmedBy("spare")
            .boundTo(editCluster),
        change(
                "inventoryClusterPage.create",
                "/inventory/new-cluster",
                "save",
                "cluster",
                "spare",
                "name",
                FormFixture.PRIMARY,
                "region",
                "eu-west-1",
                "host",
                "127.0.0.1",
                "port",
                primaryPort,
                "user",
                user,
                "password",
                password)
            .after(deleteCluster)
            .boundTo(editCluster),
        query(
            "discoverPage.find",
            "/inventory/discover",
            "find",
            "host",
            "127.0.0.1",
            "port",
            primaryPort,
            "user",
            user,
            "password",
            password,
            "region",
            "eu-west-1"),
        change(
                "discoverPage.create",
                "/inventory/discover",
                "create",
                "name",
                "spare",
                "host",
                "127.0.0.1",
                "port",
                primaryPort,
                "user",
                user,
                "password",
                password,
                "region",
                "eu-west-1",
                "addresses",
                FormFixture.STANDBY + " = 127.0.0.1:" + standbyPort)
            .previewedBy("find")
            .after(deleteCluster)
            .boundTo(editCluster),
        change("nodePage.save", NODE, "save", "priority", "7").boundTo(editCluster),
        query("nodePage.ask", NODE, "ask"),
        change("nodePage.delete", NODE, "delete")
            .previewedBy("preview-delete")
            .confirmedBy(FormFixture.STANDBY)
            .boundTo(editCluster),
        change(
                "standbyPage.add",
                CLUSTER + "/standby",
                "add",
                "name",
                FormFixture.STANDBY,
                "host",
                "127.0.0.1",
                "port",
                standbyPort,
                "password",
                password)
            .after(it -> it.delete("/clusters/spare/nodes/" + FormFixture.STANDBY))
            .boundTo(editCluster),
        change(
                "clientsPage.saveAddress",
                CLUSTER + "/clients?edit=address",
                "save",
                "address",
                "127.0.0.1:" + primaryPort)
            .boundTo(editCluster),
        change("clientsPage.savePooler", pooler, "save", "databases", "other")
            .after(FormFixture::addClientRouting)
            .boundTo(editCluster),
        change("clientsPage.removePooler", pooler, "remove-pooler")
            .confirmedBy("")
            .after(FormFixture::addClientRouting)
            .boundTo(editCluster),
        change("clientsPage.saveDns", dns, "save", "ttl", "30")
            .after(FormFixture::addClientRouting)
            .boundTo(editCluster),
        change("clientsPage.removeDns", dns, "remove-dns")
            .confirmedBy("")
            .after(FormFixture::addClientRouting)
            .boundTo(editCluster),
        query("importPage.preview", "/inventory/import", "preview", "document", "regions: []"),
        change(
                "importPage.write",
                "/inventory/import",
                "write",
                "document",
                "regions: [{code: spare-1, name: Renamed, latitude: 1, longitude: 1}]")
            .previewedBy("preview")
            .boundTo(editRegion),
        change(
                "importPage.write",
                "/inventory/import",
                "write",
                "document",
                "alerting: {channels: [{name: routed}]}",
                "prune",
                "true")
            .previewedBy("preview")
            .confirmedBy("")
            .boundTo(it ->
                it.send(
                    "PUT",
                    "/alerting/channels/added",
                    "{'address': '%s'}".formatted(it.inbox.address()))),
        change(
            "userPage.save",
            "/access/new-user",
            "save",
            "name",
            "form.added",
            "password",
            NEW_PASSWORD,
            "grants",
            "viewer"),
        change("userPage.save", USER, "save", "grants", "auditor").boundTo(disableUser),
        change("userPage.signOut", USER, "out"),
        change("userPage.delete", USER, "delete").confirmedBy("form.other").boundTo(disableUser),
        change(
            "keysPage.create", "/access/keys", "create", "name", "spare-added", "grants", "viewer"),
        change("keysPage.rotate", "/access/keys", "rotate", "key", "spare-key")
            .confirmedBy("")
            .boundTo(rotateKey),
        change("keysPage.revoke", "/access/keys", "revoke", "revoked_key", "spare-key")
            .confirmedBy("spare-key")
            .boundTo(rotateKey),
        change(
                "alertsPage.save",
                ALERTS,
                "save",
                "name",
                "unused",
                "address",
                fixture.inbox.address() + "/other")
            .boundTo(editChannel),
        change("alertsPage.test", ALERTS, "test", "channel", "unused").boundTo(editChannel),
        change("alertsPage.delete", ALERTS, "delete", "deleted_channel", "unused")
            .confirmedBy("unused")
            .boundTo(editChannel),
        change("routesPage.add", ALERTS, "add-route", "channels", "unused", "before", "2")
            .boundTo(editRoutes),
        change("routesPage.delete", ALERTS, "delete-route", "route", "#1")
            .confirmedBy("")
            .boundTo(editRoutes),
        query("routesPage.preview", ALERTS, "preview", "kind", "lag"),
        change(
                "simulatePage.start",
                "/simulate",
                "start",
                "target",
                "node:spare/" + FormFixture.STANDBY,
                "reason",
                "a test")
            .boundTo(deleteCluster),
        change("reportPage.addNote", report, "note", "text", "A note"),
        change("reportPage.addFollowUp", report, "add", "what", "A task"),
        change("reportPage.finish", report, "done", "how", "Done")
            .after(it -> it.send("POST", incident + "/follow-ups", "{'what': 'A task'}"))
            .boundTo(it -> finishFollowUps(it, incident)),
        change(
            "accountPage.changePassword",
            "/account",
            "change",
            "old_password",
            Staff.PASSWORD,
            "password",
            NEW_PASSWORD,
            "again",
            NEW_PASSWORD),
        change("accountPage.endSession", "/account", "end", "session", "#1"),
        change("accountPage.signOutEverywhere", "/account", "out"));
  }

  private static void finishFollowUps(FormFixture fixture, String incident) {
    fixture
        .get(incident + "/report")
        .path("follow_ups")
        .valueStream()
        .filter(it -> !it.hasNonNull("done"))
        .forEach(it ->
            fixture.send(
                "POST",
                incident + "/follow-ups/" + it.path("id").asText() + "/done",
                "{'how': 'Elsewhere'}"));
  }

  private static FormAction change(String name, String path, String button, String... input) {
    return new FormAction(name, path, button, true, _ -> {}, List.of(input), "", null, null);
  }

  private static FormAction query(String name, String path, String button, String... input) {
    return new FormAction(name, path, button, false, _ -> {}, List.of(input), "", null, null);
  }

  private FormAction after(ThrowingConsumer<FormFixture> preparation) {
    return new FormAction(
        name, path, button, changes, preparation, input, preview, typedName, changeSubject);
  }

  private FormAction previewedBy(String firstButton) {
    return new FormAction(
        name, path, button, changes, prepare, input, firstButton, typedName, changeSubject);
  }

  private FormAction confirmedBy(String text) {
    return new FormAction(
        name, path, button, changes, prepare, input, preview, text, changeSubject);
  }

  private FormAction boundTo(ThrowingConsumer<FormFixture> change) {
    return new FormAction(name, path, button, changes, prepare, input, preview, typedName, change);
  }

  @Override
  public String toString() {
    return name + " on " + path;
  }
}
