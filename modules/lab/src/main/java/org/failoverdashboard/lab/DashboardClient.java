package org.failoverdashboard.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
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
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  /** A document may declare a thousand nodes. */
  private static final Duration DOCUMENT_TIMEOUT = Duration.ofMinutes(3);

  private final BoundedHttpClient http = BoundedHttpClient.create();
  private final URI baseUri;
  private final String authorizationHeader;

  /**
   * A response with any status.
   *
   * @param version the version of the requested resource; empty if it has none
   */
  public record Answer(int status, String version, JsonNode body) {}

  private DashboardClient(URI baseUri, String password) {
    byte[] credentialBytes = ("admin:" + password).getBytes(StandardCharsets.UTF_8);
    this.baseUri = baseUri;
    this.authorizationHeader = "Basic " + Base64.getEncoder().encodeToString(credentialBytes);
  }

  public static DashboardClient of(DashboardServer dashboardServer) {
    return of(dashboardServer.uri(), dashboardServer.adminPassword());
  }

  public static DashboardClient of(URI baseUri, String adminPassword) {
    return new DashboardClient(baseUri, adminPassword);
  }

  /**
   * Gets a document as Failover Dashboard likes it best: the inventory is a text of YAML.
   *
   * @throws LabException when Failover Dashboard does not answer or refuses
   */
  public JsonNode get(String path) {
    return requireSuccess("GET", path, exchange(requestBuilder(path).GET()));
  }

  /** Like {@link #get}, but returns a missing node if the request fails. */
  public JsonNode find(String path) {
    try {
      return get(path);
    } catch (LabException _) {
      return MissingNode.getInstance();
    }
  }

  /**
   * Posts a YAML document.
   *
   * @throws LabException when Failover Dashboard does not answer or refuses
   */
  public JsonNode postYaml(String path, String yaml) {
    HttpRequest.Builder request =
        requestBuilder(path)
            .header("Content-Type", "application/yaml")
            .timeout(DOCUMENT_TIMEOUT)
            .POST(BodyPublishers.ofString(yaml));
    return requireSuccess("POST", path, exchange(request));
  }

  /** Sends a JSON document and returns the response, whatever its status. */
  public Answer send(String method, String path, String json) {
    return exchange(jsonRequest(method, path, json));
  }

  /** Checks a cluster and its hosts now, which can take longer than other requests. */
  public Answer checkReadiness(String cluster) {
    String path = "/api/v1/clusters/" + cluster + "/readiness?now=true";
    return exchange(jsonRequest("GET", path, "").timeout(DOCUMENT_TIMEOUT));
  }

  /** Puts a JSON document in the place of the version that was seen. */
  public Answer replace(String path, String version, String json) {
    return sendIfMatch("PUT", path, version, json);
  }

  /** Sends a request that applies only to the given version. */
  public Answer sendIfMatch(String method, String path, String version, String json) {
    return exchange(jsonRequest(method, path, json).header("If-Match", version));
  }

  private HttpRequest.Builder jsonRequest(String method, String path, String json) {
    return requestBuilder(path)
        .header("Accept", "application/json")
        .header("Content-Type", "application/json")
        .method(method, BodyPublishers.ofString(json));
  }

  private HttpRequest.Builder requestBuilder(String path) {
    return HttpRequest.newBuilder(baseUri.resolve(path))
        .timeout(REQUEST_TIMEOUT)
        .header("Authorization", authorizationHeader);
  }

  private static JsonNode requireSuccess(String method, String path, Answer answer) {
    if (answer.status() >= 300) {
      throw new LabException(
          method + " " + path + " returned " + answer.status() + ": " + answer.body());
    }
    return answer.body();
  }

  private Answer exchange(HttpRequest.Builder request) {
    try {
      HttpResponse<String> response = http.send(request.build());
      String etag = response.headers().firstValue("ETag").orElse("");
      return new Answer(response.statusCode(), etag, parseJson(response.body()));
    } catch (IOException e) {
      throw new LabException("Failover Dashboard at " + baseUri + " does not respond: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("Interrupted while waiting for " + baseUri, e);
    }
  }

  /** A text node for what is not JSON. */
  private static JsonNode parseJson(String body) {
    try {
      return JSON.readTree(body);
    } catch (IOException parseFailure) {
      return JSON.getNodeFactory().textNode(body);
    }
  }
}
