package org.failoverdashboard.web.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Thousands of requests that chance made from the description of the interface: none is answered
 * with 5xx, none shows the inside of the program, none hangs.
 */
@Tag("operations")
final class FuzzIT {
  private static final int CONCURRENCY = 4;
  private static final int MAX_REPORTED = 25;
  private static final int MAX_BODY_CHARS = 400;
  private static final int SERVER_ERROR = 500;
  private static final int UNAVAILABLE = 503;

  /**
   * The control database is always available here, so a value that it rejects must be reported as a
   * client error.
   */
  private static final String DATABASE_UNAVAILABLE =
      "urn:failover:problem:control-database-unavailable";

  private static final Pattern INTERNALS_PATTERN =
      Pattern.compile(
          "\\tat |Exception\\b|org\\.failoverdashboard\\.|java\\.lang|SRVE\\d|CWWK|jakarta\\.(?!faces)|"
              + "org\\.postgresql|ERROR: ");

  private final FuzzedInstallation installation =
      new FuzzedInstallation(RunningSystem.get().dashboard().program());
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final URI baseUri = RunningSystem.get().dashboard().program().uri();
  private String authorization = "";

  @BeforeEach
  void prepare() throws Exception {
    authorization = "Bearer " + installation.prepare();
  }

  @AfterEach
  void cleanUp() throws Exception {
    installation.cleanUp();
  }

  @Test
  void randomRequestsCauseNoServerErrors() throws Exception {
    long seed = Long.getLong("failover.fuzz.seed", 1);
    int count = Integer.getInteger("failover.fuzz.requests", 3_000);
    JsonNode openApi = new JsonMapper().readTree(installation.openApi());
    Requests requests = new Requests(openApi, seed);
    assertThat(requests.operationCount()).isGreaterThan(60);
    List<String> failures = new ArrayList<>();
    List<Future<Optional<String>>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENCY)) {
      for (int i = 0; i < count; i++) {
        Sent sent = requests.next();
        results.add(threads.submit(() -> sendAndCheck(sent)));
      }
    }
    for (Future<Optional<String>> result : results) {
      result.resultNow().ifPresent(failures::add);
    }
    failures.sort(Comparator.reverseOrder());
    assertThat(failures.stream().limit(MAX_REPORTED).toList())
        .as("of %d requests with -Dfailover.fuzz.seed=%d %d", count, seed, failures.size())
        .isEmpty();
  }

  /** What is wrong with the answer; empty for nothing. */
  private Optional<String> sendAndCheck(Sent sent) {
    try {
      HttpResponse<String> response =
          http.send(sent.toHttpRequest(baseUri, authorization), BodyHandlers.ofString());
      boolean unavailable =
          response.statusCode() == UNAVAILABLE
              && sent.unavailable()
              && !response.body().contains(DATABASE_UNAVAILABLE);
      boolean serverError = response.statusCode() >= SERVER_ERROR && !unavailable;
      boolean leaksInternals =
          response.statusCode() >= 400 && INTERNALS_PATTERN.matcher(response.body()).find();
      boolean headerInjected = response.headers().allValues("Set-Cookie").contains("a=b");
      return serverError || leaksInternals || headerInjected
          ? Optional.of(
              response.statusCode() + " to " + sent + "\n  -> " + excerpt(response.body()))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of("nothing to " + sent + "\n  -> " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("nothing to " + sent + "\n  -> interrupted");
    }
  }

  /** From a little before what it shows of the inside. */
  private static String excerpt(String body) {
    Matcher matcher = INTERNALS_PATTERN.matcher(body);
    int from = matcher.find() ? Math.max(0, matcher.start() - 100) : 0;
    return body.substring(from, Math.min(body.length(), from + MAX_BODY_CHARS));
  }
}
