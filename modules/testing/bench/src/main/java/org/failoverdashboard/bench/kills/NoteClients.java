package org.failoverdashboard.bench.kills;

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
  private static final int PEOPLE = 8;
  private static final int CREATED = 201;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration AFTER_A_REFUSAL = Duration.ofMillis(50);

  private final URI address;
  private final String authorization;
  private final Time time;
  private final BoundedHttpClient http = BoundedHttpClient.create();
  private final Set<UUID> answered = ConcurrentHashMap.newKeySet();
  private final AtomicLong unanswered = new AtomicLong();
  private final List<Thread> people = new ArrayList<>();
  private volatile boolean ending;

  private NoteClients(DashboardServer dashboardServer, UUID incident, Time time) {
    String pair = "admin:" + dashboardServer.adminPassword();
    this.address = dashboardServer.uri().resolve("/api/v1/incidents/" + incident + "/notes");
    this.authorization =
        "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    this.time = time;
  }

  static NoteClients start(DashboardServer dashboardServer, UUID incident, Time time) {
    NoteClients clients = new NoteClients(dashboardServer, incident, time);
    for (int i = 0; i < PEOPLE; i++) {
      clients.people.add(Thread.ofPlatform().daemon().start(clients::note));
    }
    return clients;
  }

  /** The ids of the events whose calls were answered. */
  Set<UUID> answered() {
    return Set.copyOf(answered);
  }

  int answers() {
    return answered.size();
  }

  /** Calls that were cut off or refused: what became of them nobody promised. */
  long unanswered() {
    return unanswered.get();
  }

  @Override
  public void close() {
    ending = true;
    for (Thread person : people) {
      try {
        person.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void note() {
    try {
      while (!ending) {
        if (!noted()) {
          unanswered.incrementAndGet();
          time.sleep(AFTER_A_REFUSAL);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean noted() throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(address)
            .timeout(TIMEOUT)
            .header("Authorization", authorization)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"text\": \"Durability benchmark\"}"))
            .build();
    try {
      HttpResponse<String> answer = http.send(request);
      if (answer.statusCode() != CREATED) {
        return false;
      }
      JsonNode note = JSON.readTree(answer.body());
      return answered.add(UUID.fromString(note.path("id").asText()));
    } catch (IOException cutOff) {
      return false;
    }
  }
}
