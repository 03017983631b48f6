package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests password guessing against the running application. */
@Tag("access")
final class LockOutIT {
  private static final int GUESSES = 12;
  private static final JsonMapper JSON = new JsonMapper();

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Staff staff = new Staff(dashboardServer);

  @Test
  void lockoutDurationGrowsForKnownAndUnknownUsernames() throws Exception {
    Visitor existingUser = staff.createUser("guessed.one", "viewer");
    assertThat(existingUser.rest("GET", "/me", "").statusCode()).isEqualTo(200);

    assertThat(guessPasswords("guessed.one")).startsWith(401).contains(429);
    HttpResponse<String> response = existingUser.rest("GET", "/me", "");
    assertThat(response.statusCode()).isEqualTo(429);
    assertThat(response.headers().firstValueAsLong("Retry-After")).isPresent();
    assertThat(response.body()).contains("too-many-requests");
    assertThat(guessPasswords("guessed.nobody")).startsWith(401).contains(429);
    assertThat(staff.admin().rest("GET", "/me", "").statusCode()).isEqualTo(200);
  }

  @Test
  void passwordChangeAttemptsAreThrottled() throws Exception {
    Visitor thief = staff.createUser("guessed.session", "viewer").signIn(Staff.PASSWORD);

    List<Integer> statuses = new ArrayList<>();
    for (int i = 0; i < GUESSES; i++) {
      statuses.add(changePassword(thief, "wrong " + i).statusCode());
    }

    assertThat(statuses).startsWith(400).contains(429);
    HttpResponse<String> response = changePassword(thief, Staff.PASSWORD);
    assertThat(response.statusCode()).isEqualTo(429);
    assertThat(response.headers().firstValueAsLong("Retry-After")).isPresent();
    assertThat(response.body()).contains("too-many-requests");
    assertThat(thief.rest("GET", "/me", "").statusCode()).isEqualTo(200);
    assertThat(awaitWrongPasswordEvents("guessed.session"))
        .contains("\"type\":\"access.password.wrong\"");
  }

  private static HttpResponse<String> changePassword(Visitor visitor, String oldPassword)
      throws Exception {
    return visitor.rest(
        "POST",
        "/me/password",
        "{\"old_password\":\"%s\",\"password\":\"chosen by somebody else 3\"}"
            .formatted(oldPassword));
  }

  @Test
  void wrongPasswordIsAuditedWithNameAndAddress() throws Exception {
    staff.createUser("guessed.once", "viewer");
    Visitor guesser = Visitor.withPassword("guessed.once", "wrong", dashboardServer.uri());

    assertThat(guesser.rest("GET", "/me", "").body()).contains("Wrong name or password");

    assertThat(awaitWrongPasswordEvents("guessed.once"))
        .contains(
            "\"type\":\"access.password.wrong\"",
            "Wrong name or password from 127.0.0.1",
            "\"address\":\"127.0.0.1\"");
  }

  /** Waits for a wrong-password event for this user and returns it. */
  private String awaitWrongPasswordEvents(String name) throws IOException {
    return RunningSystem.get()
        .await(
            "the event",
            () ->
                JSON.readTree(staff.events(200))
                    .path("items")
                    .valueStream()
                    .filter(event -> event.path("type").asText().equals("access.password.wrong"))
                    .filter(event -> event.at("/actor/name").asText().equals(name))
                    .map(JsonNode::toString)
                    .findFirst());
  }

  @Test
  void wrongPasswordAuditEventOmitsUnknownUsername() throws Exception {
    guessPasswords("my secret typed into the wrong field");

    assertThat(staff.events(200)).doesNotContain("my secret");
  }

  /** What was answered to each guess, as fast as they can be sent. */
  private List<Integer> guessPasswords(String name) throws Exception {
    List<Integer> statuses = new ArrayList<>();
    for (int i = 0; i < GUESSES; i++) {
      Visitor guesser = Visitor.withPassword(name, "wrong " + i, dashboardServer.uri());
      statuses.add(guesser.rest("GET", "/me", "").statusCode());
    }
    return statuses;
  }
}
