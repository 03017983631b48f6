package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.fixtures.Eventually;

/** Creates users in the running application as its administrator. */
public final class Staff {
  static final String TEMPORARY_PASSWORD = "given by somebody else 1";
  public static final String PASSWORD = "chosen by myself 2 alone";

  private final Visitor admin;
  private final URI baseUri;

  public Staff(DashboardServer dashboardServer) {
    baseUri = dashboardServer.uri();
    admin = Visitor.withPassword("admin", dashboardServer.adminPassword(), baseUri);
  }

  public Visitor admin() {
    return admin;
  }

  /** A paused cluster whose only server does not exist. */
  static String inventoryJson(String cluster, String password) {
    return """
    {"regions":[{"code":"%1$s-region","name":"Test","latitude":1,"longitude":1}],
     "clusters":[{"name":"%1$s","paused":true,"nodes":[{"name":"%1$s-1",
       "region":"%1$s-region","role":"primary","host":"127.0.0.1","port":1,
       "user":"nobody","password":"%2$s"}]}]}
    """
        .formatted(cluster, password);
  }

  /** The newest events of the stream {@code access}, as text. */
  public String events(int limit) {
    try {
      return admin.rest("GET", "/events?stream=access&limit=" + limit, "").body();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the newest events once they contain all these texts. */
  public String awaitEvents(String... texts) {
    return Eventually.value(
        "events with " + List.of(texts),
        Eventually.TIMEOUT,
        () -> Optional.of(events(200)).filter(it -> Arrays.stream(texts).allMatch(it::contains)));
  }

  /** Creates a user who must still change the password. */
  Visitor createWithTemporaryPassword(String name, String... grants)
      throws IOException, InterruptedException {
    admin.rest("DELETE", "/users/" + name, "");
    String grantsJson =
        Arrays.stream(grants).map(grant -> '"' + grant + '"').collect(Collectors.joining(","));
    var response =
        admin.rest(
            "POST",
            "/users",
            "{\"name\":\"%s\",\"password\":\"%s\",\"grants\":[%s]}"
                .formatted(name, TEMPORARY_PASSWORD, grantsJson));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    return Visitor.withPassword(name, TEMPORARY_PASSWORD, baseUri);
  }

  /** Creates a user who has already changed the temporary password. */
  public Visitor createUser(String name, String... grants)
      throws IOException, InterruptedException {
    Visitor newUser = createWithTemporaryPassword(name, grants);
    var response =
        newUser.rest(
            "POST",
            "/me/password",
            "{\"old_password\":\"%s\",\"password\":\"%s\"}"
                .formatted(TEMPORARY_PASSWORD, PASSWORD));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    return Visitor.withPassword(name, PASSWORD, baseUri);
  }
}
