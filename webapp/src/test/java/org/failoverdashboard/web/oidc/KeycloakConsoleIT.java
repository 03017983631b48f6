package org.failoverdashboard.web.oidc;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.web.page.BrowserProfile;
import org.failoverdashboard.web.page.Chromium;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Registers Failover Dashboard in Keycloak's console by following only
 * docs/operations/authentication.md. Every control that the test clicks is named there.
 */
@Tag("identity")
final class KeycloakConsoleIT {
  private static final Path DOCUMENT = Path.of("../docs/operations/authentication.md");
  private static final String CLIENT_ID = "failover-dashboard";

  private final int port = PortAllocator.shared().next();
  private final URI dashboardUri = URI.create("http://127.0.0.1:" + port);

  private final String steps = section("**Keycloak**", "Then configure Failover Dashboard:");

  @TempDir private Path directory;
  private Chromium chromium;
  private Page page;

  @BeforeEach
  void open() {
    chromium = new Chromium();
    page = chromium.newPage(dashboardUri.toString(), BrowserProfile.LIGHT);
  }

  @AfterEach
  void close() {
    chromium.close();
  }

  @Test
  void documentedKeycloakSetupAllowsSignIn() throws Exception {
    int providerPort = PortAllocator.shared().next();
    try (Keycloak keycloak =
        Keycloak.start(dashboardUri, directory, providerPort, new SystemTime())) {
      keycloak.awaitReady();
      keycloak.deleteClient(CLIENT_ID);
      String secret = registerClient(keycloak.consoleUri());
      DashboardServer server =
          Company.server(directory, port, environment(keycloak, secret), new SystemTime());
      try {
        server.awaitReady();
        signIn();
        keycloak.signOut("otto");
        page.navigate(dashboardUri + "/account");
        assertThat(page.locator("#provider")).isVisible();
      } finally {
        server.kill();
      }
    }
  }

  private String registerClient(URI consoleUri) {
    page.navigate(consoleUri.toString());
    page.locator("#username").fill(Keycloak.ADMIN);
    page.locator("#password").fill(Keycloak.ADMIN_PASSWORD);
    page.locator("#kc-login").click();
    link("Create client").click();
    field("Client ID").fill(CLIENT_ID);
    button("Next").click();
    setCheckbox("Client authentication", true);
    setCheckbox("Require PKCE", true);
    choose("PKCE Method", "S256");
    button("Next").click();
    field("Valid redirect URIs").fill(documentedUrl("redirect URI"));
    field("Valid post logout redirect URIs").fill(documentedUrl("post-logout redirect URI"));
    button("Save").click();
    setCheckbox("Front channel logout", false);
    field("Backchannel logout URL").fill(documentedUrl("back-channel logout URI"));
    button("Save").click();
    tab("Client scopes").click();
    page.getByText(CLIENT_ID + "-dedicated").click();
    button("Configure a new mapper").click();
    page.getByText(
            requireDocumented("Group Membership"), new Page.GetByTextOptions().setExact(true))
        .click();
    field("Name").fill("groups");
    field("Token Claim Name").fill("groups");
    setCheckbox("Full group path", false);
    button("Save").click();
    page.getByText("Add mapper").first().waitFor();
    page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Client details")).click();
    tab("Credentials").click();
    return field("Client Secret").inputValue();
  }

  private Map<String, String> environment(Keycloak keycloak, String secret) throws IOException {
    Map<String, String> environment = new HashMap<>();
    section("Then configure Failover Dashboard:", "### Other providers")
        .lines()
        .filter(line -> line.startsWith("FAILOVER_"))
        .map(line -> line.split("=", 2))
        .forEach(line -> environment.put(line[0], line[1]));
    environment.remove("FAILOVER_OIDC_CLIENT_SECRET_FILE");
    environment.put("FAILOVER_OIDC_CLIENT_SECRET", secret);
    environment.put("FAILOVER_OIDC_ISSUER", keycloak.issuer());
    environment.put("FAILOVER_PUBLIC_URL", dashboardUri.toString());
    return environment;
  }

  private void signIn() {
    page.context().clearCookies();
    page.navigate(dashboardUri + "/account");
    page.locator("#provider").click();
    page.locator("#username").fill("otto");
    page.locator("#password").fill("company secret 1");
    page.locator("#kc-login").click();
    page.waitForURL("**/account");
    assertThat(page.request().get(dashboardUri + "/api/v1/me").text()).contains("\"operator\"");
  }

  /** The address in the table of docs/operations/authentication.md, of this program. */
  private String documentedUrl(String label) {
    String row =
        readDocument()
            .lines()
            .filter(line -> line.startsWith("| " + label))
            .findFirst()
            .orElseThrow();
    return row.replaceFirst(".*`https://failover.example.com([^`]*)`.*", dashboardUri + "$1");
  }

  /** What is clicked on has to be named by the page. */
  private String requireDocumented(String name) {
    assertThat(steps).contains("*" + name + "*");
    return name;
  }

  private Locator link(String name) {
    return page.getByRole(
        AriaRole.LINK, new Page.GetByRoleOptions().setName(requireDocumented(name)));
  }

  private Locator button(String name) {
    return page.getByRole(
            AriaRole.BUTTON,
            new Page.GetByRoleOptions().setName(requireDocumented(name)).setExact(true))
        .first();
  }

  private Locator tab(String name) {
    return page.getByRole(
        AriaRole.TAB, new Page.GetByRoleOptions().setName(requireDocumented(name)));
  }

  private Locator field(String name) {
    return page.getByRole(
        AriaRole.TEXTBOX,
        new Page.GetByRoleOptions().setName(requireDocumented(name)).setExact(true));
  }

  private void setCheckbox(String name, boolean checked) {
    page.getByRole(
            AriaRole.CHECKBOX,
            new Page.GetByRoleOptions().setName(requireDocumented(name)).setExact(true))
        .setChecked(checked, new Locator.SetCheckedOptions().setForce(true));
  }

  private void choose(String name, String value) {
    button(name).click();
    page.getByRole(AriaRole.OPTION, new Page.GetByRoleOptions().setName(value)).click();
  }

  private static String section(String from, String to) {
    String document = readDocument();
    int start = document.indexOf(from);
    return document.substring(start, document.indexOf(to, start));
  }

  private static String readDocument() {
    try {
      return Files.readString(DOCUMENT);
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }
}
