package org.failoverdashboard.web.container;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An HTTP and WebSocket client for the server under test. */
record Visitor(int port) {
  int status(String path, @Nullable String password) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    if (password != null) {
      request.header("Authorization", basicAuth(password));
    }
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request.build(), BodyHandlers.discarding()).statusCode();
    }
  }

  /** Requests the caller's own identity with a bearer token or an API key. */
  HttpResponse<String> requestIdentity(String bearer) throws IOException, InterruptedException {
    return requestIdentity("Authorization", "Bearer " + bearer);
  }

  HttpResponse<String> requestIdentity(String header, String value)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/me");
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(uri).header(header, value).build(), BodyHandlers.ofString());
    }
  }

  /** Sends concurrent requests with a bearer token and returns their status codes. */
  List<Integer> sendBurst(String bearer, int count) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/me"))
            .header("Authorization", "Bearer " + bearer)
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      var responses =
          Stream.generate(() -> http.sendAsync(request, BodyHandlers.discarding()))
              .limit(count)
              .toList();
      return responses.stream().map(response -> response.join().statusCode()).toList();
    }
  }

  /** Returns the first message of a WebSocket. */
  String firstMessage(String path, String password) throws Exception {
    CompletableFuture<String> first = new CompletableFuture<>();
    try (HttpClient http = HttpClient.newHttpClient()) {
      WebSocket socket =
          http.newWebSocketBuilder()
              .header("Authorization", basicAuth(password))
              .buildAsync(URI.create("ws://127.0.0.1:" + port + path), new First(first))
              .get(10, TimeUnit.SECONDS);
      try {
        return first.get(10, TimeUnit.SECONDS);
      } finally {
        socket.abort();
      }
    }
  }

  private static String basicAuth(String password) {
    byte[] credentials = ("admin:" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(credentials);
  }

  /** Keeps the beginning of the first message. */
  record First(CompletableFuture<String> text) implements WebSocket.Listener {
    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      text.complete(data.toString());
      return null;
    }
  }
}
