package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.failoverdashboard.embedded.DashboardServer;

/** Makes people at the running program, as its administrator does. */
final class Staff {
  static final String TEMPORARY_PASSWORD = "given by somebody else 1";
  static final String PASSWORD = "chosen by myself 2 alone";

  private final Visitor admin;
  private final URI baseUri;

  Staff(DashboardServer dashboardServer) {
    baseUri = dashboardServer.uri();
    admin = Visitor.withPassword("admin", dashboardServer.adminPassword(), baseUri);
  }

  Visitor admin() {
    return admin;
  }

  /** The newest events of the stream {@code access}, as text. */
  String events(int limit) {
    try {
      return admin.rest("GET", "/events?stream=access&limit=" + limit, "").body();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Somebody who has to change the password yet. */
  Visitor createWithTemporaryPassword(String name, String... grants)
      throws IOException, InterruptedException {
    admin.rest("DELETE", "/people/" + name, "");
    String grantsJson =
        Arrays.stream(grants).map(grant -> '"' + grant + '"').collect(Collectors.joining(","));
    var response =
        admin.rest(
            "POST",
            "/people",
            "{\"name\":\"%s\",\"password\":\"%s\",\"grants\":[%s]}"
                .formatted(name, TEMPORARY_PASSWORD, grantsJson));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    return Visitor.withPassword(name, TEMPORARY_PASSWORD, baseUri);
  }

  /** Somebody who has changed it. */
  Visitor createUser(String name, String... grants) throws IOException, InterruptedException {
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
