package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests unauthorized and incomplete form submissions. */
@Tag("access")
final class FormsIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String NODE_PATH = "/clusters/catalog/nodes/catalog-us-west-2";
  private static final String PAGE_PATH = "/inventory" + NODE_PATH;

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Staff staff = new Staff(dashboardServer);
  private final Visitor admin = staff.admin();

  @Test
  void anUnauthorizedSubmissionHasNoEffect() throws Exception {
    int before = priority();
    FacesForm form =
        loadForm().withField("form:priority", Integer.toString(before + 7)).press("save");

    for (String grant : new String[] {"viewer", "auditor", "operator"}) {
      HttpResponse<String> response = staff.createUser("form.page", grant).send(form);
      assertThat(response.statusCode()).as(grant).isEqualTo(403);
      assertThat(priority()).as(grant).isEqualTo(before);
    }
    // Who may see another cluster only does not learn that there is this one.
    assertThat(staff.createUser("form.page", "admin:orders").send(form).statusCode())
        .isEqualTo(404);
    assertThat(priority()).isEqualTo(before);
    // The page is theirs, and deleting the node; saving it, with another address, is not.
    HttpResponse<String> response = staff.createUser("form.action", "admin:catalog").send(form);
    assertThat(response.body())
        .contains("Nothing was changed", "Only an admin of the whole")
        .doesNotContain("form:save");
    assertThat(response.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
    assertThat(priority()).isEqualTo(before);
  }

  @Test
  void anAuthorizedSubmissionSucceeds() throws Exception {
    int before = priority();

    assertThat(admin.send(loadForm().withField("form:priority", "7").press("save")).statusCode())
        .isEqualTo(302);
    assertThat(priority()).isEqualTo(7);

    admin.send(loadForm().withField("form:priority", Integer.toString(before)).press("save"));
    assertThat(priority()).isEqualTo(before);
  }

  @Test
  void onlyARefusedSubmissionCanBeRepeated() throws Exception {
    FacesForm form =
        FacesForm.parse(admin.page("/inventory/import").body())
            .withField("form:document", "regions: [{code: once-1, latitude: 1, longitude: 1}]")
            .press("write");
    FacesForm refused = form.withField("form:document", "regions: [");
    assertThat(admin.send(refused).body()).contains("cannot be read as YAML");
    assertThat(admin.send(refused).body()).contains("cannot be read as YAML");
    assertThat(admin.send(form).statusCode()).isEqualTo(302);
    assertThat(new AdminRestClient(dashboardServer).delete("/regions/once-1", "*").status())
        .isEqualTo(204);

    assertThat(admin.send(form).statusCode()).isEqualTo(302);

    assertThat(admin.rest("GET", "/regions/once-1", "").statusCode()).isEqualTo(404);
  }

  @Test
  void clusterAdminCannotDeclareServers() throws Exception {
    String before = admin.rest("GET", "/clusters/catalog", "").body();
    Visitor clusterAdmin = staff.createUser("form.action", "admin:catalog");
    for (String path : new String[] {"clients?edit=pooler", "clients?edit=dns", "standby"}) {
      FacesForm form =
          FacesForm.parse(admin.page("/inventory/clusters/catalog/" + path).body())
              .withField("form:host", "127.0.0.1")
              .withField("form:port", Integer.toString(PortAllocator.shared().next()))
              .withField("form:user", "app")
              .withField("form:password", "app")
              .withField("form:databases", "app")
              .press("save")
              .press("add");
      assertThat(clusterAdmin.send(form).body()).as(path).contains("Only an admin of the whole");
    }
    assertThat(admin.rest("GET", "/clusters/catalog", "").body()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "bm9uc2Vuc2U=", "%%%"})
  void formWithoutNonceIsRejectedWithoutEffect(String nonce) throws Exception {
    int before = priority();
    FacesForm form = loadForm().withField("form:priority", "9").press("save");

    HttpResponse<String> response =
        admin.send(
            nonce.isEmpty()
                ? form.withoutField(FacesForm.NONCE_FIELD)
                : form.withField(FacesForm.NONCE_FIELD, nonce));

    assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
    assertThat(response.body()).contains("urn:failover:problem:not-our-form");
    assertThat(response.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
    assertThat(priority()).isEqualTo(before);
  }

  @Test
  void ajaxSubmissionIsRejectedWithoutEffect() throws Exception {
    int before = priority();
    FacesForm form =
        loadForm()
            .withField("form:priority", "9")
            .withField("jakarta.faces.partial.ajax", "true")
            .withField("jakarta.faces.partial.execute", "@all")
            .press("save");

    assertThat(admin.send(form).statusCode()).isEqualTo(400);
    assertThat(priority()).isEqualTo(before);
  }

  @Test
  void aRejectedSubmissionShowsAnErrorPage() throws Exception {
    FacesForm form = loadForm().withField("form:priority", "9").press("save");

    HttpResponse<String> response = admin.sendAsBrowser(form.withoutField(FacesForm.NONCE_FIELD));

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith("text/html");
    assertThat(response.body())
        .contains("Invalid form submission", "Nothing was changed", "href=\"" + PAGE_PATH + "\"");
  }

  @Test
  void aSubmissionWithAnExpiredTokenRedirectsToSignIn() throws Exception {
    FacesForm form = loadForm().withField("form:priority", "9").press("save");

    HttpResponse<String> response = Visitor.anonymous(dashboardServer.uri()).sendAsBrowser(form);

    assertThat(response.statusCode()).isEqualTo(302);
    assertThat(response.headers().firstValue("Location").orElse(""))
        .endsWith("/login.xhtml?next=" + URLEncoder.encode(PAGE_PATH, StandardCharsets.UTF_8));
  }

  @Test
  void signInRejectsAMissingNonceOrForgedViewState() throws Exception {
    Visitor anonymous = Visitor.anonymous(dashboardServer.uri());
    FacesForm login = FacesForm.parse(anonymous.page("/login.xhtml").body()).press("enter");
    assertThat(anonymous.send(login.withoutField(FacesForm.NONCE_FIELD)).statusCode())
        .isEqualTo(400);
    assertThat(anonymous.page("/login.xhtml?jakarta.faces.ViewState=x").statusCode())
        .isEqualTo(400);

    FacesForm forgedForm = loadForm().withField(FacesForm.VIEW_STATE, "bm9uc2Vuc2U=").press("save");
    assertThat(admin.send(forgedForm).statusCode()).isEqualTo(400);
  }

  private FacesForm loadForm() throws Exception {
    return FacesForm.parse(admin.page(PAGE_PATH).body()).withoutField("form:check");
  }

  private int priority() throws Exception {
    return JSON.readTree(admin.rest("GET", NODE_PATH, "").body()).path("priority").asInt();
  }
}
