package org.failoverdashboard.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Calls the REST API. It uses {@code HttpURLConnection}, which starts much faster than {@code
 * HttpClient}.
 */
public final class ApiClient {
  private static final String API_PREFIX = "/api/v1";
  private static final String JSON_MEDIA_TYPE = "application/json";
  private static final int CONNECT_TIMEOUT_MS = 10_000;
  private static final int HEALTH_TIMEOUT_MS = 10_000;
  private static final int READ_TIMEOUT_MS = 30_000;

  /** An import may check a thousand nodes, and a host check may have to wait for another. */
  private static final int WORK_TIMEOUT_MS = 180_000;

  private final String baseUrl;
  private final Supplier<String> authorization;
  private final @Nullable SSLSocketFactory sslSocketFactory;
  private final Supplier<UUID> requestIdSupplier;

  private record Reply(int status, String body, @Nullable String etag) {}

  @FunctionalInterface
  private interface RequestWriter {
    void write(HttpURLConnection connection) throws IOException;
  }

  ApiClient(
      URI baseUrl,
      Supplier<String> authorization,
      @Nullable SSLSocketFactory sslSocketFactory,
      Supplier<UUID> requestIdSupplier) {
    this.baseUrl = baseUrl.toString().replaceFirst("(/api/v1)?/*$", "");
    this.authorization = authorization;
    this.sslSocketFactory = sslSocketFactory;
    this.requestIdSupplier = requestIdSupplier;
  }

  /** Joins path segments, so that a name cannot address another resource. */
  public static String path(String... segments) {
    StringBuilder path = new StringBuilder();
    for (String segment : segments) {
      if (segment.matches("\\.*|.*/.*")) {
        throw ClientException.usage("'" + segment + "' is not a valid name.");
      }
      path.append('/').append(URLEncoder.encode(segment, UTF_8).replace("+", "%20"));
    }
    return path.toString();
  }

  public JsonNode get(String path) {
    return parseJson(get(path, JSON_MEDIA_TYPE));
  }

  public String get(String path, String mediaType) {
    return requireSuccess(sendGet(path, mediaType));
  }

  /** Returns empty if the resource does not exist. */
  public Optional<JsonNode> find(String path) {
    Reply reply = sendGet(path, JSON_MEDIA_TYPE);
    return reply.status() == 404 ? Optional.empty() : Optional.of(parseJson(requireSuccess(reply)));
  }

  /** Checks a cluster and its hosts now, and returns its readiness. */
  public JsonNode checkReadiness(String cluster) {
    String path = path("clusters", cluster, "readiness") + "?now=true";
    return parseJson(requireSuccess(sendGet(path, JSON_MEDIA_TYPE, WORK_TIMEOUT_MS)));
  }

  private Reply sendGet(String path, String mediaType) {
    return sendGet(path, mediaType, READ_TIMEOUT_MS);
  }

  private Reply sendGet(String path, String mediaType, int timeoutMs) {
    return send(
        API_PREFIX + path,
        timeoutMs,
        connection -> {
          connection.setRequestProperty("Authorization", authorization.get());
          connection.setRequestProperty("Accept", mediaType);
        });
  }

  public JsonNode put(String path, JsonNode body) {
    return write("PUT", path, JSON_MEDIA_TYPE, body.toString().getBytes(UTF_8), null);
  }

  /** Changes some fields of a resource. Fails if another user changes it meanwhile. */
  public JsonNode update(String path, ObjectNode fields) {
    return update(path, fields, "");
  }

  /** Returns the plan of an {@link #update} to an inventory object, and changes nothing. */
  public JsonNode planUpdate(String path, ObjectNode fields) {
    return update(path, fields, "?dry_run=true");
  }

  /** Like {@link #update}, and fails if the result of {@link #planUpdate} no longer holds. */
  public JsonNode updateAsPlanned(String path, ObjectNode fields, JsonNode plan) {
    return update(path, fields, "?preview_digest=" + plan.path("preview_digest").asText());
  }

  private JsonNode update(String path, ObjectNode fields, String query) {
    Reply current = sendGet(path, JSON_MEDIA_TYPE);
    JsonNode updated = ((ObjectNode) parseJson(requireSuccess(current))).setAll(fields);
    return write(
        "PUT", path + query, JSON_MEDIA_TYPE, updated.toString().getBytes(UTF_8), current.etag());
  }

  public JsonNode post(String path, JsonNode body) {
    return post(path, JSON_MEDIA_TYPE, body.toString().getBytes(UTF_8));
  }

  public JsonNode post(String path, String mediaType, byte[] body) {
    return write("POST", path, mediaType, body, null);
  }

  public void delete(String path) {
    write("DELETE", path, JSON_MEDIA_TYPE, new byte[0], null);
  }

  /** Deletes an inventory object, whatever its version. */
  public void deleteAnyVersion(String path) {
    write("DELETE", path, JSON_MEDIA_TYPE, new byte[0], "*");
  }

  private JsonNode write(
      String method, String path, String mediaType, byte[] body, @Nullable String etag) {
    Reply reply =
        send(
            API_PREFIX + path,
            WORK_TIMEOUT_MS,
            connection -> {
              connection.setRequestProperty("Authorization", authorization.get());
              connection.setRequestProperty("Content-Type", mediaType);
              // HttpURLConnection repeats a request if the connection closes before the
              // response.
              connection.setRequestProperty("Idempotency-Key", requestIdSupplier.get().toString());
              if (etag != null) {
                connection.setRequestProperty("If-Match", etag);
              }
              connection.setRequestMethod(method);
              connection.setDoOutput(true);
              try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
              }
            });
    return reply.status() == HttpURLConnection.HTTP_NO_CONTENT
        ? JsonTrees.object()
        : parseJson(requireSuccess(reply));
  }

  /** Returns the health report, which needs no credentials and also comes with HTTP 503. */
  public JsonNode health() {
    return parseJson(send("/health", HEALTH_TIMEOUT_MS, _ -> {}).body());
  }

  private Reply send(String path, int timeoutMs, RequestWriter request) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(baseUrl + path).toURL().openConnection();
      if (sslSocketFactory != null && connection instanceof HttpsURLConnection httpsConnection) {
        httpsConnection.setSSLSocketFactory(sslSocketFactory);
      }
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
      connection.setReadTimeout(timeoutMs);
      connection.setRequestProperty("Accept", JSON_MEDIA_TYPE);
      request.write(connection);
      int status = connection.getResponseCode();
      try (InputStream body =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Reply(
            status,
            body == null ? "" : new String(body.readAllBytes(), UTF_8),
            connection.getHeaderField("ETag"));
      }
    } catch (SSLException e) {
      throw new ApiException(
          ApiException.NO_RESPONSE,
          "TLS with %s failed: %s\nCheck the host name and port. For a private CA, use --ca-file."
              .formatted(baseUrl, e.getMessage()),
          e);
    } catch (IOException e) {
      throw new ApiException(
          ApiException.NO_RESPONSE,
          "Cannot reach Failover Dashboard at %s: %s. Start it, or select another server with --url."
              .formatted(
                  baseUrl, e instanceof UnknownHostException ? "unknown host" : e.getMessage()),
          e);
    }
  }

  private String requireSuccess(Reply reply) {
    if (reply.status() / 100 == 2) {
      return reply.body();
    }
    String message = describeProblem(JsonTrees.parse(reply.body()));
    if (reply.status() == 401) {
      message =
          baseUrl
              + " rejected the credentials. Provide a valid API key with --key-file or FAILOVER_API_KEY.";
    } else if (message.isEmpty()) {
      message =
          "%s returned HTTP %d. Check the URL and that the server has started."
              .formatted(baseUrl, reply.status());
    }
    throw new ApiException(reply.status(), message, null);
  }

  /** Formats an RFC 9457 problem document, with one line per invalid field. */
  public static String describeProblem(JsonNode problem) {
    String errors =
        problem
            .path("errors")
            .valueStream()
            .map(error ->
                (error.path("field").asText() + " " + error.path("reason").asText()).strip())
            .collect(Collectors.joining("\n"));
    return errors.isEmpty() ? problem.path("detail").asText(problem.toString()) : errors;
  }

  private JsonNode parseJson(String body) {
    JsonNode json = JsonTrees.parse(body);
    if (json.isMissingNode()) {
      throw new ApiException(
          ApiException.NO_RESPONSE,
          baseUrl + " did not return JSON. Check the URL and that the server has started.",
          null);
    }
    return json;
  }
}
