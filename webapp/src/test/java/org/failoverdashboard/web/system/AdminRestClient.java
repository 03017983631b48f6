package org.failoverdashboard.web.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.Programs;

/** A REST client that signs in as the administrator and returns raw responses. */
public final class AdminRestClient {
  private static final JsonMapper JSON = new JsonMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private final URI baseUri;
  private final String authorization;

  public AdminRestClient(DashboardServer dashboardServer) {
    baseUri = dashboardServer.uri();
    authorization = Programs.basicAuth("admin", dashboardServer.adminPassword());
  }

  /** An HTTP response. */
  public record Answer(int status, HttpResponse<String> response) {
    String text() {
      return response.body();
    }

    JsonNode json() throws IOException {
      return JSON.readTree(response.body());
    }

    public String header(String name) {
      return response.headers().firstValue(name).orElse("");
    }

    /** The reason given for a field of a problem document; empty when it gives none. */
    String reason(String field) throws IOException {
      for (JsonNode error : json().path("errors")) {
        if (error.path("field").asText().equals(field)) {
          return error.path("reason").asText();
        }
      }
      return "";
    }
  }

  public Answer get(String path) throws IOException, InterruptedException {
    return send(requestTo(path).GET());
  }

  Answer post(String path, String type, String body) throws IOException, InterruptedException {
    return send(requestTo(path).header("Content-Type", type).POST(BodyPublishers.ofString(body)));
  }

  public Answer put(String path, String version, String json)
      throws IOException, InterruptedException {
    return send(
        requestTo(path)
            .header("Content-Type", "application/json")
            .header("If-Match", version)
            .PUT(BodyPublishers.ofString(json)));
  }

  public Answer delete(String path, String version) throws IOException, InterruptedException {
    return send(requestTo(path).header("If-Match", version).DELETE());
  }

  /** What a browser would be shown. */
  Answer page(String path) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(baseUri.resolve(path)).header("Authorization", authorization).GET());
  }

  HttpRequest.Builder requestTo(String path) {
    return HttpRequest.newBuilder(baseUri.resolve("/api/v1" + path))
        .header("Authorization", authorization);
  }

  Answer send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
    return new Answer(response.statusCode(), response);
  }
}
