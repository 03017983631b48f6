package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.crypto.spec.SecretKeySpec;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests attacks on the running application. None may gain access or cause a 5xx response. */
@Tag("access")
final class AttacksIT {
  private static final int SERVER_ERROR = 500;

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Visitor admin = new Staff(dashboardServer).admin();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"alg\":\"none\"}",
        "{\"alg\":\"HS256\"}",
        "{\"alg\":\"RS256\"}",
        "{\"alg\":\"HS512\",\"kid\":\"../../dev/null\"}"
      })
  void rejectsForgedToken(String header) throws Exception {
    String claims =
        "{\"iss\":\"failover-dashboard\",\"aud\":\"failover-dashboard\",\"sub\":\"admin\","
            + "\"stamp\":0,\"exp\":4102444800}";
    Visitor forger =
        new Visitor(
            "forger",
            dashboardServer.uri(),
            "Bearer " + base64(header) + "." + base64(claims) + "." + base64("signature"));

    assertThat(forger.rest("GET", "/me", "").statusCode()).isEqualTo(401);
  }

  /** Everybody can read the public key: it must not do as a secret. */
  @Test
  void rejectsTokenSignedWithPublicKey() throws Exception {
    String jwks = Visitor.anonymous(dashboardServer.uri()).page("/.well-known/jwks.json").body();
    var key = new JsonWebKeySet(jwks).getJsonWebKeys().getFirst();
    JsonWebSignature token = new JsonWebSignature();
    token.setAlgorithmHeaderValue("HS256");
    token.setKeyIdHeaderValue(key.getKeyId());
    token.setKey(new SecretKeySpec(key.getKey().getEncoded(), "HmacSHA256"));
    token.setPayload(
        "{\"iss\":\"failover-dashboard\",\"aud\":\"failover-dashboard\",\"sub\":\"admin\","
            + "\"stamp\":0,\"exp\":4102444800}");
    Visitor forger =
        new Visitor("forger", dashboardServer.uri(), "Bearer " + token.getCompactSerialization());

    assertThat(forger.rest("GET", "/me", "").statusCode()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/assets/../WEB-INF/web.xml",
        "/assets/%2e%2e/WEB-INF/web.xml",
        "/assets/..%2fWEB-INF/web.xml",
        "/openapi/ui/..%2f..%2fWEB-INF/web.xml",
        "/WEB-INF/web.xml",
        "/lb/..;/api/v1/status",
        "/login.xhtml/../api/v1/status",
        "/jakarta.faces.resource/web.xml.xhtml?ln=../WEB-INF",
        "/jakarta.faces.resource/..%2f..%2fetc%2fpasswd.xhtml"
      })
  void internalFilesAreNotServed(String path) throws Exception {
    HttpResponse<String> response = Visitor.anonymous(dashboardServer.uri()).page(path);

    assertThat(response.statusCode()).isNotEqualTo(200).isLessThan(SERVER_ERROR);
    assertThat(response.body()).doesNotContain("<web-app", "root:x:", "\"clusters\"");
  }

  @Test
  void rejectsExpansionBombsAndOversizedDocuments() throws Exception {
    String yamlBomb =
        """
        a: &a [x, x, x, x, x, x, x, x, x]
        b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a]
        regions: [*b, *b, *b, *b, *b, *b, *b, *b, *b]
        """;

    assertThat(importDocument("application/yaml", yamlBomb)).isEqualTo(400);
    assertThat(importDocument("application/yaml", "regions: " + "[".repeat(20_000))).isEqualTo(400);
    assertThat(importDocument("application/json", "{\"regions\":" + "[".repeat(20_000)))
        .isEqualTo(400);
    assertThat(importDocument("application/yaml", "regions: !!java.net.URL [\"http://127.0.0.1\"]"))
        .isEqualTo(400);
    assertThat(importDocument("application/json", "{\"regions\": \"" + "x".repeat(2 << 20) + "\"}"))
        .isEqualTo(413);
  }

  /** The container makes room for as much as the sender announces, before a byte of it is there. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/login.xhtml",
        "/oidc/back-channel-logout",
        "/oidc/sign-in",
        "/.well-known/jwks.json",
        "/lb/v1/clusters/orders/nodes/orders-us-east-1/any",
        "/assets/main.js",
        "/jakarta.faces.resource/main.js.xhtml"
      })
  void rejectsLargeAnonymousFormsBeforeReading(String path) throws Exception {
    assertThat(sendHeadersOnly("POST", path, "Content-Length: 134217728")).isEqualTo(413);
    assertThat(sendHeadersOnly("post", path, "Content-Length: 70000")).isEqualTo(413);
    assertThat(sendHeadersOnly("POST", path, "Transfer-Encoding: chunked")).isEqualTo(411);
    assertThat(sendHeadersOnly("POST", path, "Content-Length: 9", "Content-Encoding: gzip"))
        .isEqualTo(415);
  }

  @Test
  void authenticatedFormsMayExceedAnonymousLimitButNeedContentLength() throws Exception {
    String authHeader = "Authorization: " + admin.authorization();
    String page = "/inventory/import";

    assertThat(sendHeadersOnly("POST", page, authHeader, "Content-Length: 134217728"))
        .isEqualTo(413);
    assertThat(sendHeadersOnly("POST", page, authHeader, "Transfer-Encoding: chunked"))
        .isEqualTo(411);
    FacesForm form = FacesForm.parse(admin.page(page).body());
    HttpResponse<String> accepted =
        admin.send(form.withField("form:document", "#".repeat(900_000)).press("preview"));
    assertThat(accepted.statusCode()).isEqualTo(200);
  }

  /** What is answered to a form of which nothing but its headers is sent. */
  private int sendHeadersOnly(String method, String path, String... headers) throws IOException {
    try (RawConnection connection = new RawConnection(dashboardServer.uri())) {
      return connection
          .send(method + " " + path + " HTTP/1.1", "Host: localhost", "Accept: text/html")
          .send("Content-Type: application/x-www-form-urlencoded")
          .send(headers)
          .send("")
          .readStatus();
    }
  }

  /** Liberty by itself believes what proxies of WebSphere's kind say of the program's name. */
  @Test
  void redirectsIgnoreSpoofedHostHeaders() throws Exception {
    HttpResponse<String> response =
        Visitor.send(
            HttpRequest.newBuilder(dashboardServer.uri().resolve("/incidents"))
                .header("$WSSN", "elsewhere.example.com")
                .header("$WSSP", "444")
                .header("$WSSC", "https"));

    assertThat(response.headers().firstValue("Location").orElseThrow())
        .contains("/login.xhtml")
        .doesNotContain("elsewhere.example.com");
  }

  private int importDocument(String type, String document) throws Exception {
    HttpRequest.Builder request =
        admin.requestTo("/api/v1/inventory/import?dry_run=true").header("Content-Type", type);
    return Visitor.send(request.POST(BodyPublishers.ofString(document))).statusCode();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/events?stream=%27%20or%201=1--",
        "/events?limit=1%3B%20drop%20table%20event",
        "/clusters/orders%27%3B--/status",
        "/users/%27%20or%20%271%27=%271",
        "/keys?limit=1&cursor=%27%3B--",
        "/clusters/%00",
        "/clusters/orders/nodes/%0d%0aSet-Cookie:%20a=b"
      })
  void maliciousNamesRevealNoInternalErrorDetails(String path) throws Exception {
    HttpResponse<String> response = admin.rest("GET", path, "");

    assertThat(response.statusCode()).as(response.body()).isLessThan(SERVER_ERROR);
    assertThat(response.headers().firstValue("Set-Cookie")).isEmpty();
    assertThat(response.body()).doesNotContain("syntax error", "org.postgresql", "Exception");
  }

  @Test
  void signInRedirectsOnlyToLocalPaths() throws Exception {
    HttpResponse<String> response =
        Visitor.anonymous(dashboardServer.uri())
            .page("/login.xhtml?next=%2F%2Felsewhere.example%2F%0d%0aSet-Cookie:%20a=b");

    assertThat(response.body()).doesNotContain("elsewhere.example");
    assertThat(response.headers().map().toString()).doesNotContain("a=b");
  }

  @Test
  void rejectsCrossOriginWebSocket() {
    WebSocket.Builder socket = admin.webSocket().header("Origin", "https://elsewhere.example");

    assertThatThrownBy(() -> new Visitor.Listening().connect(socket, admin.base()))
        .hasMessageContaining("WebSocketHandshakeException");
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
