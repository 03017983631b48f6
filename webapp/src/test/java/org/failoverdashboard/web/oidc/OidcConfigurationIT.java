package org.failoverdashboard.web.oidc;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.WebSocket;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.Cookie;
import com.microsoft.playwright.options.RequestOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.web.access.Staff;
import org.failoverdashboard.web.access.Visitor;
import org.failoverdashboard.web.ldap.CompanyDirectory;
import org.failoverdashboard.web.page.BrowserProfile;
import org.failoverdashboard.web.page.Chromium;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Tests OIDC sign-in and sign-out with Keycloak in Chromium. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("identity")
final class OidcConfigurationIT {
  private static final String PASSWORD = "company secret 1";
  private static final JsonMapper JSON = new JsonMapper();

  private Company company;
  private Chromium chromium;
  private Page page;

  @BeforeAll
  void start() throws Exception {
    company = Company.start();
    chromium = new Chromium();
    PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
  }

  @AfterAll
  void stop() {
    chromium.close();
    company.close();
  }

  @BeforeEach
  void openPage() {
    page = chromium.newPage(company.server().uri().toString(), BrowserProfile.LIGHT);
  }

  @AfterEach
  void closePage() {
    page.context().close();
  }

  @Test
  void aUserGetsExactlyTheRolesOfTheirGroups() throws Exception {
    signIn("vera", "/incidents");

    JsonNode profile = fetchProfile();
    assertThat(profile.path("name").asText()).isEqualTo("vera~company");
    assertThat(profile.path("grants").toString()).isEqualTo("[\"viewer\",\"operator:orders\"]");
    assertThat(page.navigate("/simulate").status()).isEqualTo(403);
    awaitEvents("access.denied", "vera~company may not open /simulate");
    assertThat(cookies())
        .filteredOn(cookie -> cookie.name.equals("failover_token"))
        .hasSize(1)
        .allSatisfy(cookie -> assertThat(cookie.sameSite.name()).isEqualTo("STRICT"));

    BrowserContext first = page.context();
    openPage();
    signIn("otto", "/simulate");
    assertThat(page.locator("h1").first()).containsText("Simulate");
    assertThat(fetchProfile().path("grants").toString()).isEqualTo("[\"operator\"]");
    first.close();
  }

  @Test
  void aUserWithoutAMappedGroupIsRejectedAndAudited() throws Exception {
    startSignIn("nora", "/");

    assertThat(page.locator("#refusal")).containsText("None of your groups");
    assertThat(page.locator("#refusal")).containsText("Ask admin to");
    assertThat(page.locator("#refusal"))
        .containsText(
            "on-call (operator), orders-team (viewer, operator:orders), viewers (viewer)");
    assertThat(cookies()).noneMatch(cookie -> cookie.name.equals("failover_token"));
    assertThat(page.request().get("/api/v1/me").status()).isEqualTo(401);
    awaitEvents(
        "access.provider.refused",
        "None of the 1 groups is mapped to a role",
        "\"name\":\"nora~company\"");
    page.locator("#provider").click();
    // Another one can take their place.
    assertThat(page.locator("#password")).isVisible();
  }

  /** Names are for whom the provider vouched for. */
  @Test
  void theErrorPageHidesNamesFromAnonymousVisitors() {
    for (String query : List.of("", "&known=", "&known=QUJD", "&known=%00")) {
      page.navigate("/login.xhtml?refused=no-role" + query);

      assertThat(page.locator("#refusal")).containsText("Ask an administrator");
      assertThat(page.locator("#refusal")).not().containsText("on-call");
    }
  }

  @Test
  void signOutAlsoEndsTheProviderSession() throws Exception {
    signIn("vera", "/account");
    String token = cookie("failover_token");
    int sessions = company.keycloak().sessionCount("vera");

    page.locator("#user-menu summary").click();
    page.locator("[id='session:leave']").click();

    page.waitForURL("**/login.xhtml**");
    assertThat(company.keycloak().sessionCount("vera")).isEqualTo(sessions - 1);
    assertThat(statusWithToken(token)).isEqualTo(401);
    page.locator("#provider").click();
    assertThat(page.locator("#username")).isVisible();
  }

  @Test
  void aProviderLogoutEndsTheSessionImmediately() throws Exception {
    List<WebSocket> sockets = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    page.onWebSocket(socket -> {
      sockets.add(socket);
      socket.onClose(_ -> closed.complete(true));
    });
    signIn("otto", "/");
    assertThat(page.locator("body.loaded")).isVisible();
    assertThat(sockets).isNotEmpty();
    String token = cookie("failover_token");
    assertThat(statusWithToken(token)).isEqualTo(200);

    company.keycloak().signOut("otto");

    assertThat(statusWithToken(token)).isEqualTo(401);
    page.waitForCondition(closed::isDone);
    page.waitForURL("**/login.xhtml?ended=over**");
    awaitEvents("access.session.ended", "otto~company");
  }

  @Test
  void expiredSessionTriggersNewSignInThroughProvider() throws Exception {
    signIn("vera", "/account");
    // An open page would redirect by itself and interrupt the navigation below.
    page.navigate("about:blank");
    company.expireSessions("vera~company");
    page.context().clearCookies(new BrowserContext.ClearCookiesOptions().setName("failover_token"));

    page.navigate("/account");

    page.waitForURL("**/login.xhtml**");
    page.locator("#provider").click();
    // Without a password: the session there goes on.
    page.waitForURL("**/account");
  }

  @Test
  void aCallbackFromAnotherBrowserIsRejected() throws Exception {
    page.navigate("/oidc/callback?code=stolen&state=guessed");
    assertThat(page.locator("#refusal")).containsText("started in another browser");

    authorizationUrl("/");
    page.navigate("/oidc/callback?code=stolen&state=guessed");
    assertThat(page.locator("#refusal")).containsText("started in another browser");
    assertThat(cookies()).noneMatch(cookie -> cookie.name.equals("failover_token"));
    awaitEvents(
        "access.provider.refused",
        "No sign-in was started in this browser",
        "The state parameter does not match");
  }

  @Test
  void rejectsTokenIssuedForAnotherSignIn() throws Exception {
    String to = authorizationUrl("/").replaceFirst("nonce=[^&]*", "nonce=another");
    page.navigate(to);
    submitProviderForm("vera");

    assertThat(page.locator("#refusal")).containsText("could not be verified");
    assertThat(cookies()).noneMatch(cookie -> cookie.name.equals("failover_token"));
    awaitEvents("access.provider.refused", "nonce");
  }

  @Test
  void anAuthorizationCodeCannotBeReused() throws Exception {
    List<String> callbackUrls = new CopyOnWriteArrayList<>();
    page.onRequest(request -> {
      if (request.url().contains("/oidc/callback?")) {
        callbackUrls.add(request.url());
      }
    });
    page.navigate(authorizationUrl("/account"));
    String loginState = cookie("failover_journey");
    submitProviderForm("vera");
    page.waitForURL("**/account");

    HttpResponse<String> replayed = send(callbackUrls.getFirst(), "failover_journey=" + loginState);

    assertThat(replayed.headers().firstValue("Location").orElse("")).contains("refused=denied");
    assertThat(replayed.headers().allValues("Set-Cookie").toString())
        .doesNotContain("failover_token");
    awaitEvents(
        "access.provider.refused",
        "The identity provider rejected the authorization code: invalid_grant");
  }

  @Test
  void anInvalidLogoutTokenEndsNoSession() throws Exception {
    signIn("vera", "/account");
    String claims =
        "{\"iss\":\"%s\",\"aud\":\"failover-dashboard\",\"iat\":4102444800,\"jti\":\"1\",\"sub\":\"x\","
                .formatted(company.keycloak().issuer())
            + "\"events\":{\"http://schemas.openid.net/event/backchannel-logout\":{}}}";
    for (String header : List.of("{\"alg\":\"none\"}", "{\"alg\":\"HS256\"}")) {
      String forgedToken = base64(header) + "." + base64(claims) + "." + base64("signature");
      assertThat(sendBackChannelLogout(forgedToken)).isEqualTo(400);
    }
    assertThat(sendBackChannelLogout("nonsense")).isEqualTo(400);
    assertThat(fetchProfile().path("name").asText()).isEqualTo("vera~company");
    awaitEvents("access.provider.refused", "Received an invalid logout token");
  }

  @Test
  void ldapUsersSignInWithTheForm() throws Exception {
    page.navigate("/account");
    submitPassword("lena", "wrong");
    assertThat(page.locator("main")).containsText("Incorrect username or password");
    submitPassword("lars", CompanyDirectory.PASSWORD);
    assertThat(page.locator("#refusal")).containsText("Groups with access: ldap-dba (operator).");
    submitPassword("lena", CompanyDirectory.PASSWORD);
    page.waitForURL("**/account");

    assertThat(fetchProfile().path("name").asText()).isEqualTo("lena~directory");
    assertThat(fetchProfile().path("grants").toString()).isEqualTo("[\"operator\"]");
    assertThat(page.locator("main")).containsText("Your account is managed by ldap://localhost");
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void aUserRemovedFromAllGroupsLosesAccessAtTheNextSignIn() throws Exception {
    signIn("vera", "/account");
    String token = cookie("failover_token");
    page.navigate("about:blank");
    company.keycloak().leaveGroup("vera", "viewers");
    company.keycloak().leaveGroup("vera", "orders-team");
    assertThat(statusWithToken(token)).isEqualTo(200);

    page.navigate("/oidc/sign-in");

    assertThat(page.locator("#refusal")).containsText("None of your groups");
    assertThat(statusWithToken(token)).isEqualTo(401);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aProviderOutageIsReportedAndPasswordsStillWork() throws Exception {
    String state = authorizationUrl("/").replaceFirst(".*[?&]state=([^&]*).*", "$1");
    company.keycloak().close();

    page.navigate("/oidc/callback?code=any&state=" + state + "&iss=" + company.keycloak().issuer());

    assertThat(page.locator("#refusal")).containsText("The identity provider is unavailable");
    submitPassword("admin", company.server().adminPassword());
    assertThat(page.locator("body.loaded")).isVisible();

    closePage();
    openPage();
    company.ldap().close();
    page.navigate("/account");
    submitPassword("lena", CompanyDirectory.PASSWORD);
    assertThat(page.locator("#away, [id$=away]").first())
        .containsText("Cannot verify your credentials");
  }

  /** Signs in at the provider, and waits until the page that was wanted is there. */
  private void signIn(String user, String targetPath) {
    startSignIn(user, targetPath);
    page.waitForURL(url -> URI.create(url).getPath().equals(targetPath));
  }

  private void startSignIn(String user, String targetPath) {
    page.navigate(targetPath);
    page.locator("#provider").click();
    submitProviderForm(user);
  }

  private void submitPassword(String user, String password) {
    page.getByLabel("Username").fill(user);
    page.getByLabel("Password").fill(password);
    page.locator("button[type=submit]").click();
  }

  private void submitProviderForm(String user) {
    page.locator("#username").fill(user);
    page.locator("#password").fill(PASSWORD);
    page.locator("#kc-login").click();
  }

  /** Begins a sign-in in this browser without going; gives where it would go. */
  private String authorizationUrl(String next) {
    APIResponse response =
        page.request()
            .get("/oidc/sign-in?next=" + next, RequestOptions.create().setMaxRedirects(0));
    assertThat(response.status()).isEqualTo(302);
    return Objects.requireNonNull(response.headers().get("location"));
  }

  private JsonNode fetchProfile() throws IOException {
    return JSON.readTree(page.request().get("/api/v1/me").text());
  }

  private List<Cookie> cookies() {
    return page.context().cookies(company.server().uri().resolve("/oidc").toString());
  }

  private String cookie(String name) {
    return cookies().stream()
        .filter(cookie -> cookie.name.equals(name))
        .map(cookie -> cookie.value)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the response status for a client that has only a copy of this token. */
  private int statusWithToken(String token) throws Exception {
    return send("/api/v1/me", "failover_token=" + token).statusCode();
  }

  private HttpResponse<String> send(String path, String cookie) throws Exception {
    return Visitor.send(
        HttpRequest.newBuilder(company.server().uri().resolve(path)).header("Cookie", cookie));
  }

  private int sendBackChannelLogout(String token) throws Exception {
    return Visitor.send(
            HttpRequest.newBuilder(company.server().uri().resolve("/oidc/back-channel-logout"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString("logout_token=" + token)))
        .statusCode();
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits until all of that is remembered. */
  private void awaitEvents(String... texts) {
    new Staff(company.server()).awaitEvents(texts);
  }
}
