package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.failoverdashboard.bench.campaign.Evidence.Notification;

/** The webhook that receives the notifications. */
final class Channel implements AutoCloseable {
  private static final String ADDRESS = "10.0.0.1";

  private final Queue<Notification> notifications = new ConcurrentLinkedQueue<>();
  private final HttpServer server;

  Channel(LongSupplier clock) {
    try {
      server = HttpServer.create(new InetSocketAddress(ADDRESS, 0), 0);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    JsonMapper json = new JsonMapper();
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            json.readTree(exchange.getRequestBody())
                .path("alerts")
                .forEach(alert -> notifications.add(parse(alert, clock.getAsLong())));
            exchange.sendResponseHeaders(204, -1);
          }
        });
    server.start();
  }

  private static Notification parse(JsonNode alert, long now) {
    return new Notification(
        now,
        alert.at("/annotations/recovered").asText().equals("false")
            ? "closed"
            : alert.path("status").asText(),
        alert.at("/labels/alertname").asText(),
        alert.at("/labels/severity").asText().equals("critical"),
        alert.at("/labels/cluster").asText(),
        // Only this alert has its command in the advice.
        alert.at("/annotations/summary").asText()
            + (alert.at("/labels/alertname").asText().equals("needs-approval")
                ? " " + alert.at("/annotations/description").asText()
                : ""),
        Claims.millis(alert.path("startsAt")),
        Claims.millis(alert.path("endsAt")));
  }

  String url() {
    return "http://" + ADDRESS + ":" + server.getAddress().getPort() + "/";
  }

  List<Notification> since(long time, String cluster) {
    return notifications.stream()
        .filter(it -> it.at() >= time && (it.cluster().isEmpty() || it.cluster().equals(cluster)))
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
