package org.failoverdashboard.access.internal.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.spec.SecretKeySpec;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.access.api.SessionRenewal;
import org.failoverdashboard.access.domain.SessionIdleTimeout;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.junit.jupiter.api.Test;

class StoredOwnSessionServiceTest {
  private static final Identity JANE = Identity.user("jane", List.of(), false, 7);
  private static final SessionClient OFFICE_CLIENT =
      new SessionClient("10.0.0.1", "Firefox on Linux");
  private static final SessionClient MOBILE_CLIENT =
      new SessionClient("10.0.0.2", "Safari on iPhone");

  private final ManualTime time = new ManualTime();
  private final MemoryRecords records =
      new MemoryRecords(time, new SessionIdleTimeout(Duration.ofHours(2)));
  private final AtomicLong idCounter = new AtomicLong();
  private final IdGenerator idGenerator = () -> new UUID(0, idCounter.incrementAndGet());
  private boolean reachable = true;
  private final StoredSessionService sessions =
      new StoredSessionService(
          records,
          () -> reachable,
          new SecretKeySpec(new byte[32], "HmacSHA256"),
          Optional.empty(),
          new SecureRandom(),
          event -> {},
          idGenerator,
          time);
  private final StoredOwnSessionService own =
      new StoredOwnSessionService(records, sessions, () -> reachable);

  @Test
  void usersSeeOnlyTheirOwnSessions() {
    Session olderSession = sessions.begin(JANE, OFFICE_CLIENT).session();
    Session currentSession = sessions.begin(JANE, MOBILE_CLIENT).session();
    sessions.begin(Identity.user("john", List.of(), false, 7), OFFICE_CLIENT);

    List<OwnSession> activeSessions = own.listActive(JANE.withSession(currentSession), null, 10);

    assertThat(activeSessions)
        .extracting(OwnSession::id)
        .containsExactly(currentSession.id(), olderSession.id());
    assertThat(activeSessions).extracting(OwnSession::current).containsExactly(true, false);
    assertThat(activeSessions.getLast())
        .isEqualTo(
            new OwnSession(
                olderSession.id(),
                time.now(),
                time.now(),
                olderSession.ends(),
                OFFICE_CLIENT.address(),
                OFFICE_CLIENT.browser(),
                false));
    assertThat(own.listActive(JANE, currentSession.id(), 10))
        .extracting(OwnSession::id)
        .containsExactly(olderSession.id());
    assertThat(own.listActive(JANE, null, 1)).hasSize(1);
  }

  @Test
  void renewalUpdatesLastUseTimeAndClient() {
    SessionRenewal.Renewed signIn = sessions.begin(JANE, OFFICE_CLIENT);
    time.pass(Duration.ofMinutes(20));
    sessions.renew(signIn.refreshToken(), MOBILE_CLIENT);

    OwnSession listedSession = own.listActive(JANE, null, 10).getFirst();

    assertThat(listedSession.usedAt()).isEqualTo(time.now());
    assertThat(listedSession.begunAt()).isEqualTo(time.now().minus(Duration.ofMinutes(20)));
    assertThat(listedSession.address()).isEqualTo("10.0.0.2");
    assertThat(listedSession.browser()).isEqualTo("Safari on iPhone");
  }

  @Test
  void signOutEverywhereHidesEarlierSessions() {
    sessions.begin(JANE, OFFICE_CLIENT);

    assertThat(own.listActive(Identity.user("jane", List.of(), false, 8), null, 10)).isEmpty();
  }

  @Test
  void endingSessionSignsOutOnlyThatSession() {
    SessionRenewal.Renewed otherSignIn = sessions.begin(JANE, MOBILE_CLIENT);
    Session currentSession = sessions.begin(JANE, OFFICE_CLIENT).session();
    UUID id = otherSignIn.session().id();

    own.end(JANE.withSession(currentSession), id);

    assertThat(sessions.isRevoked(id)).isTrue();
    assertThat(sessions.isRevoked(currentSession.id())).isFalse();
    assertThat(sessions.renew(otherSignIn.refreshToken(), MOBILE_CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);
    assertThat(own.listActive(JANE, null, 10))
        .extracting(OwnSession::id)
        .containsExactly(currentSession.id());
  }

  @Test
  void cannotEndOtherUsersOrEndedSessions() {
    UUID johnSessionId =
        sessions.begin(Identity.user("john", List.of(), false, 7), OFFICE_CLIENT).session().id();
    UUID endedSessionId = sessions.begin(JANE, OFFICE_CLIENT).session().id();
    sessions.end(endedSessionId);

    for (UUID id : List.of(johnSessionId, endedSessionId, new UUID(9, 9))) {
      assertThatThrownBy(() -> own.end(JANE, id)).isInstanceOf(NotInInventoryException.class);
    }

    assertThat(sessions.isRevoked(johnSessionId)).isFalse();
  }

  @Test
  void sessionOperationsFailWhileControlDatabaseIsDown() {
    UUID id = sessions.begin(JANE, OFFICE_CLIENT).session().id();
    reachable = false;

    assertThatThrownBy(() -> own.listActive(JANE, null, 1))
        .isInstanceOf(ControlDatabaseException.class);
    assertThatThrownBy(() -> own.end(JANE, id)).isInstanceOf(ControlDatabaseException.class);
  }
}
