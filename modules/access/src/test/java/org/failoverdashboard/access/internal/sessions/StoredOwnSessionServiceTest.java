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
  private static final Identity JANE = Identity.person("jane", List.of(), false, 7);
  private static final SessionClient OFFICE = new SessionClient("10.0.0.1", "Firefox on Linux");
  private static final SessionClient TRAIN = new SessionClient("10.0.0.2", "Safari on iPhone");

  private final ManualTime time = new ManualTime();
  private final MemoryRecords records =
      new MemoryRecords(time, new SessionIdleTimeout(Duration.ofHours(2)));
  private final AtomicLong made = new AtomicLong();
  private final IdGenerator idGenerator = () -> new UUID(0, made.incrementAndGet());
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
  void peopleSeeTheirOwnSessionsAndNobodyElses() {
    Session old = sessions.begin(JANE, OFFICE).session();
    Session here = sessions.begin(JANE, TRAIN).session();
    sessions.begin(Identity.person("john", List.of(), false, 7), OFFICE);

    List<OwnSession> seen = own.listActive(JANE.withSession(here), null, 10);

    assertThat(seen).extracting(OwnSession::id).containsExactly(here.id(), old.id());
    assertThat(seen).extracting(OwnSession::current).containsExactly(true, false);
    assertThat(seen.getLast())
        .isEqualTo(
            new OwnSession(
                old.id(),
                time.now(),
                time.now(),
                old.ends(),
                OFFICE.address(),
                OFFICE.browser(),
                false));
    assertThat(own.listActive(JANE, here.id(), 10))
        .extracting(OwnSession::id)
        .containsExactly(old.id());
    assertThat(own.listActive(JANE, null, 1)).hasSize(1);
  }

  @Test
  void aRenewalSaysWhenAndFromWhereASessionWasUsedLast() {
    SessionRenewal.Renewed begun = sessions.begin(JANE, OFFICE);
    time.pass(Duration.ofMinutes(20));
    sessions.renew(begun.refreshToken(), TRAIN);

    OwnSession seen = own.listActive(JANE, null, 10).getFirst();

    assertThat(seen.usedAt()).isEqualTo(time.now());
    assertThat(seen.begunAt()).isEqualTo(time.now().minus(Duration.ofMinutes(20)));
    assertThat(seen.address()).isEqualTo("10.0.0.2");
    assertThat(seen.browser()).isEqualTo("Safari on iPhone");
  }

  @Test
  void whoWasSignedOutEverywhereHasNoneOfThoseBefore() {
    sessions.begin(JANE, OFFICE);

    assertThat(own.listActive(Identity.person("jane", List.of(), false, 8), null, 10)).isEmpty();
  }

  @Test
  void whoEndsOneIsOutThere() {
    SessionRenewal.Renewed elsewhere = sessions.begin(JANE, TRAIN);
    Session here = sessions.begin(JANE, OFFICE).session();
    UUID id = elsewhere.session().id();

    own.end(JANE.withSession(here), id);

    assertThat(sessions.isRevoked(id)).isTrue();
    assertThat(sessions.isRevoked(here.id())).isFalse();
    assertThat(sessions.renew(elsewhere.refreshToken(), TRAIN))
        .isInstanceOf(SessionRenewal.Refused.class);
    assertThat(own.listActive(JANE, null, 10))
        .extracting(OwnSession::id)
        .containsExactly(here.id());
  }

  @Test
  void nobodyEndsWhatIsNotTheirsOrHasEnded() {
    UUID johns =
        sessions.begin(Identity.person("john", List.of(), false, 7), OFFICE).session().id();
    UUID ended = sessions.begin(JANE, OFFICE).session().id();
    sessions.end(ended);

    for (UUID id : List.of(johns, ended, new UUID(9, 9))) {
      assertThatThrownBy(() -> own.end(JANE, id)).isInstanceOf(NotInInventoryException.class);
    }

    assertThat(sessions.isRevoked(johns)).isFalse();
  }

  @Test
  void whileTheControlDatabaseIsAwayThatIsSaid() {
    UUID id = sessions.begin(JANE, OFFICE).session().id();
    reachable = false;

    assertThatThrownBy(() -> own.listActive(JANE, null, 1))
        .isInstanceOf(ControlDatabaseException.class);
    assertThatThrownBy(() -> own.end(JANE, id)).isInstanceOf(ControlDatabaseException.class);
  }
}
