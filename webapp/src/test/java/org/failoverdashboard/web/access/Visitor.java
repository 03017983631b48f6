package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.web.Programs;
import org.jspecify.annotations.Nullable;

/**
 * An external HTTP client of the running application.
 *
 * @param authorization the header; null for an anonymous client
 */
public record Visitor(String name, URI base, @Nullable String authorization) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  public static Visitor anonymous(URI baseUri) {
    return new Visitor("nobody", baseUri, null);
  }

  public static Visitor withPassword(String name, String password, URI baseUri) {
    return new Visitor(name, baseUri, Programs.basicAuth(name, password));
  }

  /** With a body in JSON, unless the method has none. */
  public HttpResponse<String> rest(String method, String path, String json)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = requestTo("/api/v1" + path);
    if (method.equals("GET") || method.equals("DELETE")) {
      request.method(method, BodyPublishers.noBody());
    } else {
      request
          .header("Content-Type", "application/json")
          .method(method, BodyPublishers.ofString(json));
    }
    return send(request);
  }

  /** The status of the answer. */
  int put(String path, String version, String json) throws IOException, InterruptedException {
    HttpRequest request =
        requestTo("/api/v1" + path)
            .header("If-Match", version)
            .header("Content-Type", "application/json")
            .PUT(BodyPublishers.ofString(json))
            .build();
    return HTTP.send(request, BodyHandlers.discarding()).statusCode();
  }

  /** The status of the answer. */
  int delete(String path, String version) throws IOException, InterruptedException {
    HttpRequest request = requestTo("/api/v1" + path).header("If-Match", version).DELETE().build();
    return HTTP.send(request, BodyHandlers.discarding()).statusCode();
  }

  public HttpResponse<String> page(String path) throws IOException, InterruptedException {
    return send(requestTo(path));
  }

  public static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  HttpResponse<String> send(FacesForm form) throws IOException, InterruptedException {
    return send(formRequest(form));
  }

  /** As a browser sends it that shows the answer. */
  HttpResponse<String> sendAsBrowser(FacesForm form) throws IOException, InterruptedException {
    return send(formRequest(form).header("Accept", "text/html,*/*;q=0.8"));
  }

  private HttpRequest.Builder formRequest(FacesForm form) {
    return requestTo(form.path())
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(BodyPublishers.ofString(form.encode()));
  }

  /** This visitor with the token that the sign-in page gives. */
  Visitor signIn(String password) throws IOException, InterruptedException {
    Browser browser = new Browser(base);
    browser.signIn(name, password);
    assertThat(browser.isSignedIn()).isTrue();
    return new Visitor(name, base, "Bearer " + browser.cookie(Browser.ACCESS_COOKIE));
  }

  public HttpRequest.Builder requestTo(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
    return authorization == null ? request : request.header("Authorization", authorization);
  }

  /** Opens the WebSocket; fails when the handshake is refused. */
  Listening listen() throws Exception {
    Listening listening = new Listening();
    listening.connect(webSocket(), base);
    return listening;
  }

  WebSocket.Builder webSocket() {
    WebSocket.Builder socket = HTTP.newWebSocketBuilder();
    return authorization == null ? socket : socket.header("Authorization", authorization);
  }

  /**
   * What came by a WebSocket: the first message, the code with which it was closed, and all text.
   */
  record Listening(
      CompletableFuture<String> first, CompletableFuture<Integer> closed, StringBuffer all)
      implements WebSocket.Listener {
    Listening() {
      this(new CompletableFuture<>(), new CompletableFuture<>(), new StringBuffer());
    }

    WebSocket connect(WebSocket.Builder socket, URI base) throws Exception {
      URI uri = URI.create("ws://" + base.getAuthority() + "/ws/v1/live");
      return socket.buildAsync(uri, this).get(20, TimeUnit.SECONDS);
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      first.complete(data.toString());
      all.append(data);
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      closed.complete(code);
      return null;
    }
  }
}
