package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.websocket.CloseReason;
import jakarta.websocket.CloseReason.CloseCodes;
import jakarta.websocket.Session;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.web.access.WebSocketAuthorizer;
import org.junit.jupiter.api.Test;

/** Tests the limit on open WebSockets per user. */
class OpenWebSocketsTest {
  private static final Identity VIEWER =
      Identity.user("jane", List.of(RoleGrant.everywhere(Role.VIEWER)), false, 0);

  private final WebSocketAuthorizer sessions = new WebSocketAuthorizer(new StillHere(), 2);
  private final List<CloseReason> closeReasons = new ArrayList<>();

  @Test
  void rejectsWebSocketsOverLimitUntilAnotherCloses() {
    Session first = session("first");

    assertThat(sessions.admit(first)).isPresent();
    assertThat(sessions.admit(session("second"))).isPresent();
    assertThat(sessions.admit(session("third"))).isEmpty();
    assertThat(closeReasons)
        .extracting(CloseReason::getCloseCode)
        .containsExactly(CloseCodes.TRY_AGAIN_LATER);

    sessions.remove(first);
    sessions.remove(first);
    assertThat(sessions.admit(session("fourth"))).isPresent();
    assertThat(sessions.admit(session("fifth"))).isEmpty();
  }

  private static final class StillHere extends OnlyJane {
    @Override
    public Optional<Identity> revalidate(Identity identity) {
      return Optional.of(identity);
    }
  }

  private Session session(String id) {
    var principal = RequestIdentity.attach(VIEWER, new Exchange().request());
    return (Session)
        Proxy.newProxyInstance(
            OpenWebSocketsTest.class.getClassLoader(),
            new Class<?>[] {Session.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "getId" -> id;
                  case "getUserPrincipal" -> principal;
                  case "close" -> {
                    closeReasons.add((CloseReason) arguments[0]);
                    yield null;
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
