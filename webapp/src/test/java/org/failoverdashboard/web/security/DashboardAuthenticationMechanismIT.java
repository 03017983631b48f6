package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.Programs.basicAuth;

import com.microsoft.playwright.APIRequest;
import com.microsoft.playwright.APIRequestContext;
import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.RequestOptions;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.access.Staff;
import org.failoverdashboard.web.access.Visitor;
import org.failoverdashboard.web.system.RunningSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the running program answers to those who did not sign in, and to other sites. */
@Tag("access")
final class DashboardAuthenticationMechanismIT {
  /** The first five cost nothing, the one after it a second in which none is looked at. */
  private static final int GUESSES = 12;

  private static final int MIN_LOCKOUTS = 4;

  private final RunningSystem system = RunningSystem.get();
  private final DashboardServer dashboardServer = system.dashboard().program();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/api/v1/status",
        "/api/v1/clusters",
        "/api/v1/inventory",
        "/api/v1/incidents",
        "/api/v1/events",
        "/api/v1/nothing-here",
        "/openapi",
        "/openapi/openapi.json",
        "/ws/v1/live",
        "/resources/js/main.js",
        "/webjars/",
        "/nothing-here"
      })
  void protectedPathsRequireAuthentication(String path) throws Exception {
    HttpResponse<String> response = get(path, null);

    assertThat(response.statusCode()).isEqualTo(401);
    assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
    assertThat(response.body()).contains("urn:failover:problem:unauthenticated");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/index.xhtml", "/openapi/ui/", "/no-such-page.xhtml"})
  void pagesRedirectToSignIn(String path) throws Exception {
    HttpResponse<String> response = get(path, null);

    assertThat(response.statusCode()).isEqualTo(302);
    assertThat(response.headers().firstValue("Location"))
        .get()
        .asString()
        .contains("/login.xhtml?next=%2F");
  }

  @Test
  void onlyTheMetricsUserMayReadMetrics() {
    try (Playwright playwright = Playwright.create()) {
      String metricsAuth = basicAuth("metrics", dashboardServer.metricsPassword());

      assertThat(fetchMetrics(playwright, metricsAuth))
          .startsWith("200")
          .contains("failover_probe_seconds");
      assertThat(fetchMetrics(playwright, basicAuth("admin", dashboardServer.adminPassword())))
          .startsWith("401");
      assertThat(fetchMetrics(playwright, basicAuth("metrics", dashboardServer.adminPassword())))
          .startsWith("401");
      assertThat(fetchMetrics(playwright, basicAuth("metrics", ""))).startsWith("401");
    }
  }

  @Test
  void deniedAttemptsAreCountedByKind() throws Exception {
    try (Playwright playwright = Playwright.create()) {
      double wrongPasswords = deniedCount(playwright, "wrong_password");
      double crossOriginCount = deniedCount(playwright, "cross_origin");
      double lockouts = deniedCount(playwright, "locked_out");
      double token = deniedCount(playwright, "invalid_token");
      assertThat(deniedCount(playwright, "replayed_token")).isNotNegative();

      for (int guess = 0; guess < GUESSES; guess++) {
        get("/api/v1/status", basicAuth("access.nobody", "a wrong password"));
      }
      get("/api/v1/status", "Bearer a.b.c");
      HttpRequest.Builder crossSiteRequest =
          request("/api/v1/me/sign-out", null)
              .header("Sec-Fetch-Site", "cross-site")
              .POST(BodyPublishers.noBody());
      assertThat(Visitor.send(crossSiteRequest).statusCode()).isEqualTo(403);

      assertThat(deniedCount(playwright, "wrong_password")).isGreaterThan(wrongPasswords);
      assertThat(deniedCount(playwright, "cross_origin")).isGreaterThan(crossOriginCount);
      assertThat(deniedCount(playwright, "locked_out"))
          .isGreaterThanOrEqualTo(lockouts + MIN_LOCKOUTS);
      assertThat(deniedCount(playwright, "invalid_token")).isGreaterThan(token);
    }
    new Staff(dashboardServer)
        .awaitEvents("access.password.locked-out", "access.token.refused", "access.origin.foreign");
  }

  private double deniedCount(Playwright playwright, String kind) {
    String metricsText =
        fetchMetrics(playwright, basicAuth("metrics", dashboardServer.metricsPassword()));
    return metricsText
        .lines()
        .filter(line -> line.startsWith("failover_access_denied_total{"))
        .filter(line -> line.contains("kind=\"" + kind + "\""))
        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no such kind: " + metricsText));
  }

  /** The status and the text; each time as a newcomer, since Liberty remembers by a cookie. */
  private String fetchMetrics(Playwright playwright, String authorization) {
    APIRequestContext freshClient =
        playwright
            .request()
            .newContext(new APIRequest.NewContextOptions().setIgnoreHTTPSErrors(true));
    APIResponse response =
        freshClient.get(
            "https://127.0.0.1:" + dashboardServer.httpsPort() + "/metrics",
            RequestOptions.create().setHeader("Authorization", authorization));
    return response.status() + "\n" + response.text();
  }

  @Test
  void metricsUserCannotAccessTheApi() throws Exception {
    String authorization = basicAuth("metrics", dashboardServer.metricsPassword());

    assertThat(get("/api/v1/status", authorization).statusCode()).isEqualTo(401);
  }

  @Test
  void metricsRequireTls() throws Exception {
    assertThat(get("/metrics", null).statusCode()).isEqualTo(403);
    String authorization = basicAuth("metrics", dashboardServer.metricsPassword());
    assertThat(get("/metrics", authorization).statusCode()).isEqualTo(403);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/health",
        "/health/live",
        "/health/ready",
        "/health/started",
        "/lb/v1/clusters/orders/nodes/orders-us-east-1/any",
        "/login.xhtml"
      })
  void healthAndLoadBalancerEndpointsArePublic(String path) throws Exception {
    system.awaitCondition(path, () -> get(path, null).statusCode() == 200);

    assertThat(get(path, null).body()).isNotEmpty();
  }

  @Test
  void rejectsWrongPasswordAndForgedToken() throws Exception {
    assertThat(get("/api/v1/status", basicAuth("admin", "wrong")).statusCode()).isEqualTo(401);
    assertThat(get("/api/v1/status", "Bearer a.b.c").statusCode()).isEqualTo(401);
  }

  @Test
  void correctPasswordAuthenticates() throws Exception {
    HttpResponse<String> response =
        get("/api/v1/status", basicAuth("admin", dashboardServer.adminPassword()));

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
  }

  /** Java's default client asks for the upgrade on every new connection. */
  @Test
  void aPageRequestWithAnH2cUpgradeIsServedOverHttp11() throws Exception {
    HttpResponse<String> page = get("/", basicAuth("admin", dashboardServer.adminPassword()));

    assertThat(page.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.body()).contains("</html>");
  }

  @Test
  void rejectsCrossOriginWriteRequest() throws Exception {
    HttpRequest.Builder pauseRequest =
        request(
                "/api/v1/clusters/orders/pause",
                basicAuth("admin", dashboardServer.adminPassword()))
            .header("Origin", "https://elsewhere.example")
            .POST(BodyPublishers.noBody());

    HttpResponse<String> response = Visitor.send(pauseRequest);

    assertThat(response.statusCode()).isEqualTo(403);
    assertThat(response.body()).contains("urn:failover:problem:foreign-origin");
  }

  @Test
  void invalidMaxLagParameterIsNamedInErrorResponse() throws Exception {
    HttpResponse<String> response =
        get("/lb/v1/clusters/orders/nodes/orders-us-east-1/replica?max_lag=-1s", null);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("\"field\":\"max_lag\"");
  }

  @Test
  void loadBalancerCheckReturnsNotFoundForUnknownNode() throws Exception {
    assertThat(get("/lb/v1/clusters/orders/nodes/nobody/any", null).statusCode()).isEqualTo(404);
  }

  private HttpResponse<String> get(String path, @Nullable String authorization)
      throws IOException, InterruptedException {
    return Visitor.send(request(path, authorization));
  }

  private HttpRequest.Builder request(String path, @Nullable String authorization) {
    return new Visitor("visitor", dashboardServer.uri(), authorization).requestTo(path);
  }
}
