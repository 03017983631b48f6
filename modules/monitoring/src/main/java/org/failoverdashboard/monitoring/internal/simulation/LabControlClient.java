package org.failoverdashboard.monitoring.internal.simulation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.BoundedHttpClient;

/**
 * An HTTP client for the control endpoint of the local lab. It reads the loopback port and token
 * from a file on every request, because the lab rewrites the file at each start.
 */
final class LabControlClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final JsonMapper JSON = new JsonMapper();

  private final Path controlFile;
  private final BoundedHttpClient http = BoundedHttpClient.create();

  /**
   * @param controlFile written by the lab and readable only by its owner
   */
  LabControlClient(Path controlFile) {
    this.controlFile = controlFile;
  }

  /** Returns each lab node's monitoring address by {@code cluster/node}. */
  Map<String, String> addresses() throws LabRefusedException {
    try {
      return JSON.readValue(send("GET", "addresses", Map.of()), new TypeReference<>() {});
    } catch (IOException e) {
      throw new LabRefusedException("The lab returned a malformed response.", e);
    }
  }

  void sendCommand(String name, Map<String, String> parameters) throws LabRefusedException {
    send("POST", name, parameters);
  }

  private String send(String method, String name, Map<String, String> parameters)
      throws LabRefusedException {
    try {
      Properties properties = new Properties();
      properties.load(new StringReader(Files.readString(controlFile)));
      String url = "http://127.0.0.1:" + properties.getProperty("port") + "/" + name;
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url + toQueryString(parameters)))
              .timeout(TIMEOUT)
              .header("Authorization", "Bearer " + properties.getProperty("token"))
              .method(method, BodyPublishers.noBody())
              .build();
      HttpResponse<String> response = http.send(request);
      if (response.statusCode() != 200) {
        throw new LabRefusedException("The lab refused: " + response.body());
      }
      return response.body();
    } catch (IOException e) {
      throw new LabRefusedException(
          "The lab is not responding. Check that it is still running.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabRefusedException(
          "The request to the lab was interrupted because Failover Dashboard is stopping.", e);
    }
  }

  private static String toQueryString(Map<String, String> parameters) {
    return parameters.entrySet().stream()
        .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&", "?", ""));
  }

  /** Signals that a request to the lab failed. The message is for users. */
  static final class LabRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    LabRefusedException(String message) {
      super(message);
    }

    LabRefusedException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
