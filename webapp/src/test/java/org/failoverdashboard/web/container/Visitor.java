package org.failoverdashboard.web.container;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.stream.Stream;

/** An HTTP client for the server under test. */
record Visitor(int port) {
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
}
