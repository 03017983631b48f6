package org.failoverdashboard.launcher.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.network.TrustedCertificates;

/**
 * A JSON REST client that authenticates with a bearer token from a file. The file is read for each
 * request, because Kubernetes rotates the token.
 */
final class BearerRestClient {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private final BoundedHttpClient http;
  private final URI baseUri;
  private final Path tokenFile;

  /**
   * @param caFile a PEM file with additional CA certificates
   */
  BearerRestClient(URI baseUri, Path tokenFile, Optional<Path> caFile) {
    this.http =
        BoundedHttpClient.create(
            TrustedCertificates.sslContext(caFile, "The certificate of " + baseUri), null);
    this.baseUri = baseUri;
    this.tokenFile = tokenFile;
  }

  /**
   * Returns a resource, or empty on HTTP 404.
   *
   * @throws IOException if the request fails
   */
  Optional<JsonNode> get(String path) throws IOException {
    HttpResponse<String> response = exchange("GET", path, "");
    return response.statusCode() == 404
        ? Optional.empty()
        : Optional.of(JSON.readTree(requireSuccess(response)));
  }

  /**
   * Modifies a resource.
   *
   * @return false on a concurrent modification (HTTP 409)
   * @throws IOException if the request fails
   */
  boolean modify(String method, String path, JsonNode document) throws IOException {
    HttpResponse<String> response = exchange(method, path, document.toString());
    if (response.statusCode() == 409) {
      return false;
    }
    requireSuccess(response);
    return true;
  }

  private HttpResponse<String> exchange(String method, String path, String body)
      throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(baseUri.resolve(path))
            .timeout(REQUEST_TIMEOUT)
            .header("Authorization", "Bearer " + Files.readString(tokenFile).strip())
            .header("Accept", "application/json")
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build();
    try {
      return http.send(request);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static String requireSuccess(HttpResponse<String> response) throws IOException {
    if (response.statusCode() / 100 == 2) {
      return response.body();
    }
    throw new IOException(
        "%s returned HTTP %d: %s"
            .formatted(response.uri(), response.statusCode(), response.body().strip()));
  }
}
