package org.failoverdashboard.web.access;

import java.io.IOException;
import java.net.CookieManager;
import java.net.CookiePolicy;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An HTTP client that keeps cookies as a browser does. */
public final class Browser {
  static final String ACCESS_COOKIE = "failover_token";
  static final String REFRESH_COOKIE = "failover_refresh";

  private final CookieManager cookies = new CookieManager(null, CookiePolicy.ACCEPT_ALL);

  /** Browsers never upgrade plain HTTP to HTTP/2. */
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).cookieHandler(cookies).build();

  private final URI baseUri;

  public Browser(URI baseUri) {
    this.baseUri = baseUri;
  }

  public HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(baseUri.resolve(path)).build(), BodyHandlers.ofString());
  }

  HttpResponse<String> delete(String path) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(baseUri.resolve(path))
            .header("X-Requested-With", "test")
            .DELETE()
            .build(),
        BodyHandlers.ofString());
  }

  /** Sent at once, answered some time. */
  CompletableFuture<HttpResponse<String>> fetchAsync(String path) {
    return http.sendAsync(
        HttpRequest.newBuilder(baseUri.resolve(path)).build(), BodyHandlers.ofString());
  }

  public HttpResponse<String> signIn(String name, String password)
      throws IOException, InterruptedException {
    FacesForm form = FacesForm.parse(get("/login.xhtml").body());
    return send(
        form.withField("form:user", name).withField("form:password", password).press("enter"));
  }

  HttpResponse<String> send(FacesForm form) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(baseUri.resolve(form.path()))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .header("Sec-Fetch-Site", "same-origin")
            .POST(BodyPublishers.ofString(form.encode()))
            .build(),
        BodyHandlers.ofString());
  }

  Visitor.Listening listen() throws Exception {
    Visitor.Listening listening = new Visitor.Listening();
    listening.connect(http.newWebSocketBuilder().header("Origin", baseUri.toString()), baseUri);
    return listening;
  }

  /** Whether it has a session's cookie. */
  public boolean isSignedIn() {
    return !cookie(ACCESS_COOKIE).isEmpty();
  }

  /** Empty when there is none. */
  String cookie(String name) {
    return cookies.getCookieStore().getCookies().stream()
        .filter(cookie -> cookie.getName().equals(name))
        .map(HttpCookie::getValue)
        .findFirst()
        .orElse("");
  }

  void removeCookie(String name) {
    for (HttpCookie cookie : List.copyOf(cookies.getCookieStore().getCookies())) {
      if (cookie.getName().equals(name)) {
        cookies.getCookieStore().remove(baseUri, cookie);
      }
    }
  }

  /** Returns another client that has only this cookie. */
  Browser withStolenCookie(String name) {
    Browser thief = new Browser(baseUri);
    HttpCookie stolenCookie = new HttpCookie(name, cookie(name));
    stolenCookie.setPath("/");
    stolenCookie.setVersion(0);
    thief.cookies.getCookieStore().add(baseUri, stolenCookie);
    return thief;
  }
}
