package org.failoverdashboard.web.fleet;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.web.Programs;

/** Collects the WebSocket messages that one instance sends. */
public final class PushRecorder implements WebSocket.Listener, AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<JsonNode> messages = new CopyOnWriteArrayList<>();
  private final StringBuilder buffer = new StringBuilder();
  private final WebSocket socket;

  public PushRecorder(URI serverUri, String adminPassword) {
    URI socketUri = URI.create("ws://" + serverUri.getAuthority() + "/ws/v1/live");
    this.socket =
        http.newWebSocketBuilder()
            .header("Authorization", Programs.basicAuth("admin", adminPassword))
            .buildAsync(socketUri, this)
            .join();
  }

  /** All messages of that type so far. */
  public List<JsonNode> messagesOfType(String type) {
    return messages.stream().filter(it -> it.path("type").asText().equals(type)).toList();
  }

  /** The diagnosis of every pushed state of a cluster. */
  List<String> diagnoses() {
    return messagesOfType("cluster").stream()
        .map(it -> it.path("cluster").path("diagnosis").path("kind").asText())
        .toList();
  }

  /** Whether a message reports this diagnosis from that instance. */
  boolean hasDiagnosisFrom(String instanceName, String diagnosis) {
    return messagesOfType("sees").stream()
        .filter(it -> it.path("observer").asText().equals(instanceName))
        .anyMatch(it -> it.path("sees").path("diagnosis").asText().equals(diagnosis));
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
    buffer.append(data);
    if (last) {
      try {
        JsonNode frame = JSON.readTree(buffer.toString());
        if (frame.isArray()) {
          frame.forEach(messages::add);
        } else {
          messages.add(frame);
        }
      } catch (JsonProcessingException e) {
        throw new AssertionError("pushed what is no JSON: " + buffer, e);
      } finally {
        buffer.setLength(0);
      }
    }
    return WebSocket.Listener.super.onText(from, data, last);
  }

  @Override
  public void close() {
    socket.abort();
    http.close();
  }
}
