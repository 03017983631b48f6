package org.failoverdashboard.launcher;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Implements {@code ./failover status}, which prints the unauthenticated health endpoint. */
final class StatusCommand {
  private StatusCommand() {}

  static void run(CommandContext commandContext) {
    URI health = commandContext.http().resolve("/health");
    HttpRequest request = HttpRequest.newBuilder(health).timeout(Duration.ofSeconds(10)).build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      String answer = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
      commandContext.console().print(new JsonMapper().readTree(answer).toPrettyString());
    } catch (IOException e) {
      throw new LauncherException(
          "Cannot reach Failover Dashboard at "
              + health
              + ". Start it with ./failover start or ./failover demo.",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while waiting for " + health, e);
    }
  }
}
