package org.failoverdashboard.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.embedded.DashboardServer;

/** A REST client that calls Failover Dashboard as the administrator. */
public final class DashboardClient {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A document may declare a thousand nodes. */
  private static final Duration DOCUMENT_LIMIT = Duration.ofMinutes(3);

  private final BoundedHttpClient http = BoundedHttpClient.create();
  private final URI base;
  private final String authorization;

  /**
   * What came back, whatever the status.
   *
   * @param version of what was asked for; empty where it has none
   */
  public record Answer(int status, String version, JsonNode body) {}

  private DashboardClient(URI base, String password) {
    byte[] pair = ("admin:" + password).getBytes(StandardCharsets.UTF_8);
    this.base = base;
    this.authorization = "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  public static DashboardClient of(DashboardServer dashboardServer) {
    return of(dashboardServer.uri(), dashboardServer.adminPassword());
  }

  public static DashboardClient of(URI program, String adminPassword) {
    return new DashboardClient(program, adminPassword);
  }

  /**
   * Gets a document as Failover Dashboard likes it best: the inventory is a text of YAML.
   *
   * @throws LabException when Failover Dashboard does not answer or refuses
   */
  public JsonNode get(String path) {
    return required("GET", path, exchange(request(path).GET()));
  }

  /**
   * Posts a YAML document.
   *
   * @throws LabException when Failover Dashboard does not answer or refuses
   */
  public JsonNode postYaml(String path, String yaml) {
    HttpRequest.Builder request =
        request(path)
            .header("Content-Type", "application/yaml")
            .timeout(DOCUMENT_LIMIT)
            .POST(BodyPublishers.ofString(yaml));
    return required("POST", path, exchange(request));
  }

  /** Sends a JSON document and returns what came back, whatever the status. */
  public Answer send(String method, String path, String json) {
    return exchange(
        request(path)
            .header("Accept", "application/json")
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(json)));
  }

  /** Puts a JSON document in the place of the version that was seen. */
  public Answer replace(String path, String version, String json) {
    return exchange(
        request(path)
            .header("Accept", "application/json")
            .header("Content-Type", "application/json")
            .header("If-Match", version)
            .PUT(BodyPublishers.ofString(json)));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(base.resolve(path))
        .timeout(LIMIT)
        .header("Authorization", authorization);
  }

  private static JsonNode required(String method, String path, Answer answer) {
    if (answer.status() >= 300) {
      throw new LabException(
          method + " " + path + " returned " + answer.status() + ": " + answer.body());
    }
    return answer.body();
  }

  private Answer exchange(HttpRequest.Builder request) {
    try {
      HttpResponse<String> response = http.send(request.build());
      String version = response.headers().firstValue("ETag").orElse("");
      return new Answer(response.statusCode(), version, json(response.body()));
    } catch (IOException e) {
      throw new LabException("Failover Dashboard at " + base + " does not respond: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("Interrupted while waiting for " + base, e);
    }
  }

  /** A text node for what is not JSON. */
  private static JsonNode json(String body) {
    try {
      return JSON.readTree(body);
    } catch (IOException notJson) {
      return JSON.getNodeFactory().textNode(body);
    }
  }
}
