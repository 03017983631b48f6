package org.failoverdashboard.access.internal.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.access.api.SessionRenewal;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.SessionService.OidcSession;
import org.failoverdashboard.access.api.SessionService.ProviderLogout;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.access.domain.SessionIdleTimeout;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class StoredSessionServiceTest {
  private static final Identity JANE = Identity.person("jane", List.of(), false, 7);
  private static final SessionClient HERE = new SessionClient("10.0.0.1", "Firefox on Linux");
  private static final SessionClient ELSEWHERE = new SessionClient("10.0.0.9", "curl");
  private static final SessionIdleTimeout IDLE = new SessionIdleTimeout(Duration.ofHours(2));
  private static final SecretKey KEY = new SecretKeySpec(new byte[32], "HmacSHA256");
  private static final SecretKey NEW_KEY = new SecretKeySpec(new byte[] {1}, "HmacSHA256");
  private static final String PROVIDER = "https://sso.example.com";
  private static final Duration LATER = SessionService.GRACE.plusSeconds(1);

  private final ManualTime time = new ManualTime();
  private final MemoryRecords records = new MemoryRecords(time, IDLE);
  private final List<DomainEvent> happened = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private boolean reachable = true;
  private final StoredSessionService one = instance(time);
  private final StoredSessionService two = instance(time);

  @Test
  void eachTokenRenewsOnceAndGivesTheNext() {
    SessionRenewal.Renewed begun = one.begin(JANE, HERE);
    time.pass(LATER);
    SessionRenewal.Renewed second = renewed(two, begun.refreshToken());
    time.pass(LATER);
    SessionRenewal.Renewed third = renewed(one, second.refreshToken());

    assertThat(third.session()).isEqualTo(begun.session());
    assertThat(List.of(begun.refreshToken(), second.refreshToken(), third.refreshToken()))
        .doesNotHaveDuplicates();
    assertThat(records.hashes()).doesNotContain(begun.refreshToken(), third.refreshToken());
  }

  @Test
  void requestsAtTheSameTimeGetTheSameNextToken() {
    String token = one.begin(JANE, HERE).refreshToken();
    String next = renewed(one, token).refreshToken();
    time.pass(SessionService.GRACE);

    assertThat(renewed(two, token).refreshToken()).isEqualTo(next);
    assertThat(happened).isEmpty();
  }

  @Test
  void whileTheKeyIsReplacedEachInstanceRenewsWhatTheOthersGave() {
    StoredSessionService old = instance(time, KEY, Optional.of(NEW_KEY));
    StoredSessionService replaced = instance(time, NEW_KEY, Optional.of(KEY));
    String ofBefore = one.begin(JANE, HERE).refreshToken();
    String second = renewed(replaced, ofBefore).refreshToken();
    time.pass(LATER);
    String third = renewed(old, second).refreshToken();
    time.pass(LATER);
    String fourth = renewed(replaced, third).refreshToken();
    time.pass(LATER);
    StoredSessionService after = instance(time, NEW_KEY, Optional.empty());

    assertThat(renewed(after, fourth).session().person()).isEqualTo("jane");
    assertThat(after.renew(ofBefore, HERE)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(happened).isEmpty();
  }

  @Test
  void whileTheKeyIsReplacedRequestsAtTheSameTimeStillGetTheSameNextToken() {
    StoredSessionService old = instance(time, KEY, Optional.of(NEW_KEY));
    StoredSessionService replaced = instance(time, NEW_KEY, Optional.of(KEY));
    String token = one.begin(JANE, HERE).refreshToken();
    String next = renewed(old, token).refreshToken();

    assertThat(renewed(replaced, token).refreshToken()).isEqualTo(next);
    time.pass(LATER);
    String last = renewed(replaced, next).refreshToken();
    assertThat(renewed(old, next).refreshToken()).isEqualTo(last);
  }

  @Test
  void whetherRequestsComeAtTheSameTimeSaysTheClockOfTheDatabaseAlone() {
    ManualTime fast = new ManualTime();
    fast.pass(TokenSigningKeys.CLOCK_SKEW);
    StoredSessionService ahead = instance(fast);
    String token = one.begin(JANE, HERE).refreshToken();
    String next = renewed(one, token).refreshToken();
    time.pass(Duration.ofSeconds(1));
    fast.pass(Duration.ofSeconds(1));

    assertThat(renewed(ahead, token).refreshToken()).isEqualTo(next);
    String last = renewed(ahead, next).refreshToken();
    time.pass(LATER);
    assertThat(one.renew(next, ELSEWHERE)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(one.renew(last, HERE)).isInstanceOf(SessionRenewal.Refused.class);
  }

  @Test
  void aProviderEndsItsOwnSessionOrAllOfAPersonAndNobodyElses() {
    UUID first = vouched("their jane", "s1");
    UUID second = vouched("their jane", "s2");
    UUID other = vouched("their john", "s3");
    UUID own = one.begin(JANE, HERE).session().id();

    assertThat(one.endByProviderLogout(new ProviderLogout("elsewhere", "their jane", null)))
        .isEmpty();
    assertThat(one.endByProviderLogout(new ProviderLogout(PROVIDER, "their john", "s1"))).isEmpty();
    assertThat(one.endByProviderLogout(new ProviderLogout(PROVIDER, null, "s1")))
        .containsExactly("jane");
    assertThat(one.isRevoked(first)).isTrue();
    assertThat(one.isRevoked(second)).isFalse();

    one.endByProviderLogout(new ProviderLogout(PROVIDER, "their jane", null));
    two.refresh();

    assertThat(List.of(first, second)).allMatch(two::isRevoked);
    assertThat(List.of(other, own)).noneMatch(two::isRevoked);
  }

  @Test
  void aSessionOfSomebodyVouchedForEndsSoonerAndIsNotBegunUnstored() {
    OidcSession oidcSession = new OidcSession(PROVIDER, "their jane", null, "token");
    Session begun = one.beginExternal(JANE, Duration.ofHours(1), oidcSession, HERE).session();

    assertThat(begun.ends()).isEqualTo(time.now().plus(Duration.ofHours(1)));
    assertThat(one.idToken(begun.id())).contains("token");
    assertThat(one.beginExternal(JANE, Duration.ofDays(9), null, HERE).session().ends())
        .isEqualTo(time.now().plus(SessionService.MAX_LIFETIME));
    reachable = false;
    assertThatThrownBy(() -> one.beginExternal(JANE, Duration.ofHours(1), oidcSession, HERE))
        .isInstanceOf(ControlDatabaseException.class);
    assertThat(one.idToken(begun.id())).isEmpty();
  }

  private UUID vouched(String subject, String session) {
    OidcSession oidcSession = new OidcSession(PROVIDER, subject, session, "token");
    return one.beginExternal(JANE, SessionService.MAX_LIFETIME, oidcSession, HERE).session().id();
  }

  @Test
  void aTokenThatComesAgainEndsTheSessionForBoth() {
    SessionRenewal.Renewed begun = one.begin(JANE, HERE);
    String next = renewed(one, begun.refreshToken()).refreshToken();
    time.pass(LATER);

    assertThat(two.renew(begun.refreshToken(), ELSEWHERE))
        .isInstanceOf(SessionRenewal.Refused.class);

    assertThat(two.isRevoked(begun.session().id())).isTrue();
    assertThat(one.renew(next, HERE)).isInstanceOf(SessionRenewal.Refused.class);
    one.refresh();
    assertThat(one.isRevoked(begun.session().id())).isTrue();
    assertThat(happened)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("access.session.replayed");
          assertThat(event.payload())
              .isEqualTo(Map.of("person", "jane", "address", ELSEWHERE.address()));
          assertThat(event.toString()).doesNotContain(begun.refreshToken());
        });
  }

  @Test
  void aTokenThatWasRefusedIsNotAskedForInTheDatabaseAgain() {
    String used = one.begin(JANE, HERE).refreshToken();
    String next = renewed(one, used).refreshToken();
    time.pass(LATER);
    one.renew(used, ELSEWHERE);
    one.renew(next, HERE);
    int asked = records.asked();

    for (String token : List.of(used, next, used, next)) {
      assertThat(one.renew(token, ELSEWHERE)).isInstanceOf(SessionRenewal.Refused.class);
    }
    reachable = false;
    assertThat(one.renew(used, ELSEWHERE)).isInstanceOf(SessionRenewal.Refused.class);

    assertThat(records.asked()).isEqualTo(asked);
    assertThat(happened).hasSize(1);
  }

  @Test
  void nobodyGuessesATokenAndNonsenseIsNotAskedForInTheDatabase() {
    one.begin(JANE, HERE);

    assertThat(one.renew("nonsense", HERE)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(one.renew("A".repeat(43) + "." + "A".repeat(22), HERE))
        .isInstanceOf(SessionRenewal.Refused.class);
    assertThat(records.asked()).isZero();
  }

  @Test
  void noSessionLastsLongerThanItsLife() {
    String token = one.begin(JANE, HERE).refreshToken();
    for (Duration gone = IDLE.length();
        gone.compareTo(SessionService.MAX_LIFETIME) < 0;
        gone = gone.plus(IDLE.length())) {
      time.pass(IDLE.length());
      token = renewed(one, token).refreshToken();
    }
    time.pass(IDLE.length().minusSeconds(1));
    String next = renewed(one, token).refreshToken();
    time.pass(Duration.ofSeconds(1));

    assertThat(one.renew(next, HERE)).isInstanceOf(SessionRenewal.Refused.class);
    one.cleanUp();
    assertThat(happened).isEmpty();
  }

  @Test
  void aSessionThatNobodyUsesIsRenewedNoMore() {
    String token = one.begin(JANE, HERE).refreshToken();
    time.pass(IDLE.length().plus(TokenSigningKeys.TOKEN_LIFE).minusSeconds(1));
    String next = renewed(one, token).refreshToken();
    time.pass(IDLE.length().plus(TokenSigningKeys.TOKEN_LIFE));

    assertThat(two.renew(next, HERE)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(happened).isEmpty();
  }

  @Test
  void aSessionThatNobodyUsesEndsEverywhereAlsoWithoutAnyRequest() {
    UUID unused = one.begin(JANE, HERE).session().id();
    UUID watched = one.begin(JANE, HERE).session().id();
    time.pass(IDLE.length());
    one.markActive(Set.of(watched));
    one.cleanUp();
    one.refresh();
    assertThat(List.of(unused, watched)).noneMatch(one::isRevoked);
    time.pass(TokenSigningKeys.TOKEN_LIFE);

    one.cleanUp();
    one.refresh();
    two.refresh();

    assertThat(List.of(one.isRevoked(unused), two.isRevoked(unused))).containsOnly(true);
    assertThat(List.of(one.isRevoked(watched), two.isRevoked(watched))).containsOnly(false);
  }

  @Test
  void whatIsOpenCannotBringBackASessionThatWasEnded() {
    SessionRenewal.Renewed begun = one.begin(JANE, HERE);
    UUID session = begun.session().id();
    one.end(session);

    one.markActive(Set.of(session));
    one.markActive(Set.of());

    assertThat(two.renew(begun.refreshToken(), HERE)).isInstanceOf(SessionRenewal.Refused.class);
  }

  @Test
  void whoSignsOutIsOutEverywhere() {
    SessionRenewal.Renewed begun = one.begin(JANE, HERE);
    UUID session = begun.session().id();

    one.end(session);

    assertThat(one.isRevoked(session)).isTrue();
    assertThat(two.isRevoked(session)).isFalse();
    two.refresh();
    assertThat(two.isRevoked(session)).isTrue();
    assertThat(two.renew(begun.refreshToken(), HERE)).isInstanceOf(SessionRenewal.Refused.class);
  }

  @Test
  void whoSignsOutWhileTheControlDatabaseIsAwayIsOutElsewhereOnceItIsBack() {
    SessionRenewal.Renewed begun = one.begin(JANE, HERE);
    UUID session = begun.session().id();
    reachable = false;
    one.end(session);
    assertThat(one.isRevoked(session)).isTrue();

    reachable = true;
    one.refresh();
    two.refresh();

    assertThat(two.isRevoked(session)).isTrue();
  }

  @Test
  void whileTheControlDatabaseIsAwayNobodyCanSayWhetherATokenIsGood() {
    String token = one.begin(JANE, HERE).refreshToken();
    reachable = false;
    assertThat(one.renew(token, HERE)).isInstanceOf(SessionRenewal.DatabaseUnavailable.class);

    String unstored = one.begin(JANE, HERE).refreshToken();
    reachable = true;

    assertThat(one.renew(unstored, HERE)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(renewed(one, token)).isNotNull();
    records.failing = true;
    assertThat(one.renew(token, HERE)).isInstanceOf(SessionRenewal.DatabaseUnavailable.class);
  }

  private static SessionRenewal.Renewed renewed(StoredSessionService instance, String token) {
    return (SessionRenewal.Renewed) instance.renew(token, HERE);
  }

  private StoredSessionService instance(ManualTime clock) {
    return instance(clock, KEY, Optional.empty());
  }

  private StoredSessionService instance(
      ManualTime clock, SecretKey key, Optional<SecretKey> previous) {
    return new StoredSessionService(
        records,
        () -> reachable,
        key,
        previous,
        new SecureRandom(),
        happened::add,
        () -> new UUID(0, ids.incrementAndGet()),
        clock);
  }
}
