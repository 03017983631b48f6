package org.failoverdashboard.failover.internal.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to Kubernetes API servers. Each connection is a directory with the files {@code
 * server}, {@code token} and {@code ca.crt}. They are read for each request, because Kubernetes
 * rotates them.
 */
final class KubernetesApi {
  private static final String DIRECTORY_SETTING = "FAILOVER_KUBERNETES_DIRECTORY";
  private static final JsonMapper JSON = new JsonMapper();
  private static final int MAX_RESPONSE_BYTES = 4 << 20;
  private static final int MAX_MESSAGE_LENGTH = 400;

  private final Optional<Path> configDirectory;
  private final Duration timeout;

  /** By the content of {@code ca.crt}. */
  private final Map<String, BoundedHttpClient> clients = new ConcurrentHashMap<>();

  /** A failed request, with a message for the user. */
  static final class RequestException extends Exception {
    private static final long serialVersionUID = 1;

    enum Kind {
      /** Nothing was changed. */
      REJECTED,
      /** Nothing was changed, because the resource was modified concurrently. */
      CONFLICT,
      /** The change may have been applied. */
      UNKNOWN
    }

    final Kind kind;
    final String reason;

    RequestException(Kind kind, String reason, @Nullable Throwable cause) {
      super(reason, cause);
      this.kind = kind;
      this.reason = reason;
    }

    RequestException(String reason) {
      this(Kind.REJECTED, reason, null);
    }
  }

  KubernetesApi(Optional<Path> configDirectory, Duration timeout) {
    this.configDirectory = configDirectory;
    this.timeout = timeout;
  }

  /** Reads a resource, or applies a JSON merge patch if one is given. */
  JsonNode send(String connectionName, String path, @Nullable Object patch)
      throws RequestException, InterruptedException {
    Path files =
        configDirectory
            .orElseThrow(() -> new RequestException(DIRECTORY_SETTING + " is not set"))
            .resolve(connectionName);
    HttpRequest.Builder request = newRequest(files, path).timeout(timeout);
    if (patch != null) {
      request
          .header("Content-Type", "application/merge-patch+json")
          .method("PATCH", BodyPublishers.ofString(JSON.valueToTree(patch).toString()));
    }
    try {
      return parseBody(client(files.resolve("ca.crt")).send(request.build(), MAX_RESPONSE_BYTES));
    } catch (HttpTimeoutException timeoutException) {
      throw new RequestException(
          RequestException.Kind.UNKNOWN,
          "the Kubernetes API did not respond within " + timeout.toSeconds() + " s",
          timeoutException);
    } catch (IOException | IllegalArgumentException failure) {
      throw new RequestException(
          failure instanceof ConnectException
              ? RequestException.Kind.REJECTED
              : RequestException.Kind.UNKNOWN,
          "the connection to the Kubernetes API failed (%s); check server and ca.crt in %s"
              .formatted(failure, files),
          failure);
    }
  }

  private static HttpRequest.Builder newRequest(Path files, String path) throws RequestException {
    String token = readFile(files.resolve("token"));
    // The JDK would quote an invalid header value in its error message.
    if (!token.matches("\\p{Graph}+")) {
      throw new RequestException(files.resolve("token") + " must contain one bearer token");
    }
    String serverUrl = readFile(files.resolve("server")).replaceFirst("/$", "");
    String invalidUrlMessage =
        files.resolve("server") + " must contain a URL such as https://kubernetes.default.svc";
    // Plain HTTP is for kubectl proxy.
    if (!serverUrl.matches("https://.+|http://127\\.0\\.0\\.1:\\d+")) {
      throw new RequestException(invalidUrlMessage);
    }
    try {
      return HttpRequest.newBuilder(URI.create(serverUrl + path))
          .header("Authorization", "Bearer " + token)
          .header("Accept", "application/json");
    } catch (IllegalArgumentException urlError) {
      throw new RequestException(RequestException.Kind.REJECTED, invalidUrlMessage, urlError);
    }
  }

  private static String readFile(Path file) throws RequestException {
    try {
      return Files.readString(file).strip();
    } catch (IOException readError) {
      throw new RequestException(
          RequestException.Kind.REJECTED,
          "cannot read %s; check the connection name and %s".formatted(file, DIRECTORY_SETTING),
          readError);
    }
  }

  private BoundedHttpClient client(Path caFile) throws RequestException {
    Optional<Path> file = Optional.of(caFile).filter(Files::exists);
    return clients.computeIfAbsent(
        file.isPresent() ? readFile(caFile) : "",
        _ ->
            BoundedHttpClient.direct(
                TrustedCertificates.sslContext(file, "A CA certificate in " + DIRECTORY_SETTING),
                timeout));
  }

  private static JsonNode parseBody(HttpResponse<String> response) throws RequestException {
    JsonNode body;
    try {
      body = JSON.readTree(response.body());
    } catch (JsonProcessingException parseError) {
      body = JSON.missingNode();
    }
    int status = response.statusCode();
    if (status == 200 && body.has("metadata")) {
      return body;
    }
    String message = body.path("message").asText("unexpected response");
    String advice =
        switch (status) {
          case 401 -> "; renew the connection's token";
          case 403 -> "; check the Role in docs/operations/cloudnativepg.md";
          case 404 -> "; check the cluster's cloudnativepg field";
          default -> "";
        };
    RequestException.Kind kind =
        status / 100 == 4 ? RequestException.Kind.REJECTED : RequestException.Kind.UNKNOWN;
    throw new RequestException(
        status == 409 ? RequestException.Kind.CONFLICT : kind,
        "the Kubernetes API returned HTTP %d: %s%s"
            .formatted(
                status,
                message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)),
                advice),
        null);
  }
}
