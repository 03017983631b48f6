package org.failoverdashboard.bench.crashes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.DashboardServer;

/** REST clients that continuously add incident notes and collect the acknowledged event IDs. */
final class NoteClients implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int CLIENT_COUNT = 8;
  private static final int HTTP_CREATED = 201;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private final URI notesUri;
  private final String authorizationHeader;
  private final Time time;
  private final BoundedHttpClient http = BoundedHttpClient.create();
  private final Set<UUID> acknowledgedIds = ConcurrentHashMap.newKeySet();
  private final AtomicLong unacknowledgedCount = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;

  private NoteClients(DashboardServer dashboardServer, UUID incident, Time time) {
    String credentials = "admin:" + dashboardServer.adminPassword();
    this.notesUri = dashboardServer.uri().resolve("/api/v1/incidents/" + incident + "/notes");
    this.authorizationHeader =
        "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    this.time = time;
  }

  static NoteClients start(DashboardServer dashboardServer, UUID incident, Time time) {
    NoteClients clients = new NoteClients(dashboardServer, incident, time);
    for (int i = 0; i < CLIENT_COUNT; i++) {
      clients.threads.add(Thread.ofPlatform().daemon().start(clients::postNotes));
    }
    return clients;
  }

  /** The ids of the events whose calls were answered. */
  Set<UUID> acknowledgedIds() {
    return Set.copyOf(acknowledgedIds);
  }

  int acknowledgedCount() {
    return acknowledgedIds.size();
  }

  /** Calls that were cut off or refused: what became of them nobody promised. */
  long unacknowledgedCount() {
    return unacknowledgedCount.get();
  }

  @Override
  public void close() {
    stopping = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void postNotes() {
    try {
      while (!stopping) {
        if (!tryPostNote()) {
          unacknowledgedCount.incrementAndGet();
          time.sleep(RETRY_DELAY);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryPostNote() throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(notesUri)
            .timeout(TIMEOUT)
            .header("Authorization", authorizationHeader)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"text\": \"Durability benchmark\"}"))
            .build();
    try {
      HttpResponse<String> response = http.send(request);
      if (response.statusCode() != HTTP_CREATED) {
        return false;
      }
      JsonNode note = JSON.readTree(response.body());
      return acknowledgedIds.add(UUID.fromString(note.path("id").asText()));
    } catch (IOException requestFailure) {
      return false;
    }
  }
}
