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
  private static final Identity JANE = Identity.user("jane", List.of(), false, 7);
  private static final SessionClient CLIENT = new SessionClient("10.0.0.1", "Firefox on Linux");
  private static final SessionClient OTHER_CLIENT = new SessionClient("10.0.0.9", "curl");
  private static final SessionIdleTimeout IDLE = new SessionIdleTimeout(Duration.ofHours(2));
  private static final SecretKey KEY = new SecretKeySpec(new byte[32], "HmacSHA256");
  private static final SecretKey NEW_KEY = new SecretKeySpec(new byte[] {1}, "HmacSHA256");
  private static final String PROVIDER = "https://sso.example.com";
  private static final Duration AFTER_GRACE_PERIOD = SessionService.GRACE_PERIOD.plusSeconds(1);

  private final ManualTime time = new ManualTime();
  private final MemoryRecords records = new MemoryRecords(time, IDLE);
  private final List<DomainEvent> events = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private boolean reachable = true;
  private final StoredSessionService firstInstance = createInstance(time);
  private final StoredSessionService secondInstance = createInstance(time);

  @Test
  void eachTokenRenewsOnceAndYieldsNextToken() {
    SessionRenewal.Renewed signIn = firstInstance.begin(JANE, CLIENT);
    time.pass(AFTER_GRACE_PERIOD);
    SessionRenewal.Renewed second = renew(secondInstance, signIn.refreshToken());
    time.pass(AFTER_GRACE_PERIOD);
    SessionRenewal.Renewed thirdRenewal = renew(firstInstance, second.refreshToken());

    assertThat(thirdRenewal.session()).isEqualTo(signIn.session());
    assertThat(List.of(signIn.refreshToken(), second.refreshToken(), thirdRenewal.refreshToken()))
        .doesNotHaveDuplicates();
    assertThat(records.hashes()).doesNotContain(signIn.refreshToken(), thirdRenewal.refreshToken());
  }

  @Test
  void concurrentRequestsGetSameNextToken() {
    String token = firstInstance.begin(JANE, CLIENT).refreshToken();
    String next = renew(firstInstance, token).refreshToken();
    time.pass(SessionService.GRACE_PERIOD);

    assertThat(renew(secondInstance, token).refreshToken()).isEqualTo(next);
    assertThat(events).isEmpty();
  }

  @Test
  void instancesRenewEachOthersTokensDuringKeyRotation() {
    StoredSessionService oldKeyInstance = createInstance(time, KEY, Optional.of(NEW_KEY));
    StoredSessionService newKeyInstance = createInstance(time, NEW_KEY, Optional.of(KEY));
    String originalToken = firstInstance.begin(JANE, CLIENT).refreshToken();
    String second = renew(newKeyInstance, originalToken).refreshToken();
    time.pass(AFTER_GRACE_PERIOD);
    String thirdToken = renew(oldKeyInstance, second).refreshToken();
    time.pass(AFTER_GRACE_PERIOD);
    String fourthToken = renew(newKeyInstance, thirdToken).refreshToken();
    time.pass(AFTER_GRACE_PERIOD);
    StoredSessionService after = createInstance(time, NEW_KEY, Optional.empty());

    assertThat(renew(after, fourthToken).session().user()).isEqualTo("jane");
    assertThat(after.renew(originalToken, CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(events).isEmpty();
  }

  @Test
  void concurrentRequestsGetSameNextTokenDuringKeyRotation() {
    StoredSessionService oldKeyInstance = createInstance(time, KEY, Optional.of(NEW_KEY));
    StoredSessionService newKeyInstance = createInstance(time, NEW_KEY, Optional.of(KEY));
    String token = firstInstance.begin(JANE, CLIENT).refreshToken();
    String next = renew(oldKeyInstance, token).refreshToken();

    assertThat(renew(newKeyInstance, token).refreshToken()).isEqualTo(next);
    time.pass(AFTER_GRACE_PERIOD);
    String last = renew(newKeyInstance, next).refreshToken();
    assertThat(renew(oldKeyInstance, next).refreshToken()).isEqualTo(last);
  }

  @Test
  void gracePeriodUsesOnlyDatabaseClock() {
    ManualTime fastClock = new ManualTime();
    fastClock.pass(TokenSigningKeys.CLOCK_SKEW);
    StoredSessionService fastClockInstance = createInstance(fastClock);
    String token = firstInstance.begin(JANE, CLIENT).refreshToken();
    String next = renew(firstInstance, token).refreshToken();
    time.pass(Duration.ofSeconds(1));
    fastClock.pass(Duration.ofSeconds(1));

    assertThat(renew(fastClockInstance, token).refreshToken()).isEqualTo(next);
    String last = renew(fastClockInstance, next).refreshToken();
    time.pass(AFTER_GRACE_PERIOD);
    assertThat(firstInstance.renew(next, OTHER_CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(firstInstance.renew(last, CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
  }

  @Test
  void providerLogoutEndsOnlyMatchingSessions() {
    UUID first = beginExternalSession("their jane", "s1");
    UUID second = beginExternalSession("their jane", "s2");
    UUID other = beginExternalSession("their john", "s3");
    UUID localSessionId = firstInstance.begin(JANE, CLIENT).session().id();

    assertThat(
            firstInstance.endByProviderLogout(new ProviderLogout("elsewhere", "their jane", null)))
        .isEmpty();
    assertThat(firstInstance.endByProviderLogout(new ProviderLogout(PROVIDER, "their john", "s1")))
        .isEmpty();
    assertThat(firstInstance.endByProviderLogout(new ProviderLogout(PROVIDER, null, "s1")))
        .containsExactly("jane");
    assertThat(firstInstance.isRevoked(first)).isTrue();
    assertThat(firstInstance.isRevoked(second)).isFalse();

    firstInstance.endByProviderLogout(new ProviderLogout(PROVIDER, "their jane", null));
    secondInstance.refresh();

    assertThat(List.of(first, second)).allMatch(secondInstance::isRevoked);
    assertThat(List.of(other, localSessionId)).noneMatch(secondInstance::isRevoked);
  }

  @Test
  void externalSessionExpiresSoonerAndRequiresDatabase() {
    OidcSession oidcSession = new OidcSession(PROVIDER, "their jane", null, "token");
    Session externalSession =
        firstInstance.beginExternal(JANE, Duration.ofHours(1), oidcSession, CLIENT).session();

    assertThat(externalSession.ends()).isEqualTo(time.now().plus(Duration.ofHours(1)));
    assertThat(firstInstance.idToken(externalSession.id())).contains("token");
    assertThat(firstInstance.beginExternal(JANE, Duration.ofDays(9), null, CLIENT).session().ends())
        .isEqualTo(time.now().plus(SessionService.MAX_LIFETIME));
    reachable = false;
    assertThatThrownBy(
            () -> firstInstance.beginExternal(JANE, Duration.ofHours(1), oidcSession, CLIENT))
        .isInstanceOf(ControlDatabaseException.class);
    assertThat(firstInstance.idToken(externalSession.id())).isEmpty();
  }

  private UUID beginExternalSession(String subject, String session) {
    OidcSession oidcSession = new OidcSession(PROVIDER, subject, session, "token");
    return firstInstance
        .beginExternal(JANE, SessionService.MAX_LIFETIME, oidcSession, CLIENT)
        .session()
        .id();
  }

  @Test
  void replayedTokenEndsSession() {
    SessionRenewal.Renewed signIn = firstInstance.begin(JANE, CLIENT);
    String next = renew(firstInstance, signIn.refreshToken()).refreshToken();
    time.pass(AFTER_GRACE_PERIOD);

    assertThat(secondInstance.renew(signIn.refreshToken(), OTHER_CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);

    assertThat(secondInstance.isRevoked(signIn.session().id())).isTrue();
    assertThat(firstInstance.renew(next, CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
    firstInstance.refresh();
    assertThat(firstInstance.isRevoked(signIn.session().id())).isTrue();
    assertThat(events)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("access.session.replayed");
          assertThat(event.payload())
              .isEqualTo(Map.of("person", "jane", "address", OTHER_CLIENT.address()));
          assertThat(event.toString()).doesNotContain(signIn.refreshToken());
        });
  }

  @Test
  void rejectedTokenIsNotLookedUpAgain() {
    String usedToken = firstInstance.begin(JANE, CLIENT).refreshToken();
    String next = renew(firstInstance, usedToken).refreshToken();
    time.pass(AFTER_GRACE_PERIOD);
    firstInstance.renew(usedToken, OTHER_CLIENT);
    firstInstance.renew(next, CLIENT);
    int lookupCount = records.lookupCount();

    for (String token : List.of(usedToken, next, usedToken, next)) {
      assertThat(firstInstance.renew(token, OTHER_CLIENT))
          .isInstanceOf(SessionRenewal.Refused.class);
    }
    reachable = false;
    assertThat(firstInstance.renew(usedToken, OTHER_CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);

    assertThat(records.lookupCount()).isEqualTo(lookupCount);
    assertThat(events).hasSize(1);
  }

  @Test
  void rejectsForgedTokensWithoutDatabaseLookup() {
    firstInstance.begin(JANE, CLIENT);

    assertThat(firstInstance.renew("nonsense", CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(firstInstance.renew("A".repeat(43) + "." + "A".repeat(22), CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);
    assertThat(records.lookupCount()).isZero();
  }

  @Test
  void sessionEndsAtMaxLifetime() {
    String token = firstInstance.begin(JANE, CLIENT).refreshToken();
    for (Duration elapsed = IDLE.length();
        elapsed.compareTo(SessionService.MAX_LIFETIME) < 0;
        elapsed = elapsed.plus(IDLE.length())) {
      time.pass(IDLE.length());
      token = renew(firstInstance, token).refreshToken();
    }
    time.pass(IDLE.length().minusSeconds(1));
    String next = renew(firstInstance, token).refreshToken();
    time.pass(Duration.ofSeconds(1));

    assertThat(firstInstance.renew(next, CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
    firstInstance.cleanUp();
    assertThat(events).isEmpty();
  }

  @Test
  void idleSessionCannotBeRenewed() {
    String token = firstInstance.begin(JANE, CLIENT).refreshToken();
    time.pass(IDLE.length().plus(TokenSigningKeys.TOKEN_LIFETIME).minusSeconds(1));
    String next = renew(firstInstance, token).refreshToken();
    time.pass(IDLE.length().plus(TokenSigningKeys.TOKEN_LIFETIME));

    assertThat(secondInstance.renew(next, CLIENT)).isInstanceOf(SessionRenewal.Refused.class);
    assertThat(events).isEmpty();
  }

  @Test
  void idleSessionEndsOnAllInstancesWithoutRequest() {
    UUID idleSessionId = firstInstance.begin(JANE, CLIENT).session().id();
    UUID activeSessionId = firstInstance.begin(JANE, CLIENT).session().id();
    time.pass(IDLE.length());
    firstInstance.markActive(Set.of(activeSessionId));
    firstInstance.cleanUp();
    firstInstance.refresh();
    assertThat(List.of(idleSessionId, activeSessionId)).noneMatch(firstInstance::isRevoked);
    time.pass(TokenSigningKeys.TOKEN_LIFETIME);

    firstInstance.cleanUp();
    firstInstance.refresh();
    secondInstance.refresh();

    assertThat(
            List.of(
                firstInstance.isRevoked(idleSessionId), secondInstance.isRevoked(idleSessionId)))
        .containsOnly(true);
    assertThat(
            List.of(
                firstInstance.isRevoked(activeSessionId),
                secondInstance.isRevoked(activeSessionId)))
        .containsOnly(false);
  }

  @Test
  void openConnectionCannotReviveEndedSession() {
    SessionRenewal.Renewed signIn = firstInstance.begin(JANE, CLIENT);
    UUID session = signIn.session().id();
    firstInstance.end(session);

    firstInstance.markActive(Set.of(session));
    firstInstance.markActive(Set.of());

    assertThat(secondInstance.renew(signIn.refreshToken(), CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);
  }

  @Test
  void signOutAppliesToAllInstances() {
    SessionRenewal.Renewed signIn = firstInstance.begin(JANE, CLIENT);
    UUID session = signIn.session().id();

    firstInstance.end(session);

    assertThat(firstInstance.isRevoked(session)).isTrue();
    assertThat(secondInstance.isRevoked(session)).isFalse();
    secondInstance.refresh();
    assertThat(secondInstance.isRevoked(session)).isTrue();
    assertThat(secondInstance.renew(signIn.refreshToken(), CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);
  }

  @Test
  void signOutDuringDatabaseOutagePropagatesAfterRecovery() {
    SessionRenewal.Renewed signIn = firstInstance.begin(JANE, CLIENT);
    UUID session = signIn.session().id();
    reachable = false;
    firstInstance.end(session);
    assertThat(firstInstance.isRevoked(session)).isTrue();

    reachable = true;
    firstInstance.refresh();
    secondInstance.refresh();

    assertThat(secondInstance.isRevoked(session)).isTrue();
  }

  @Test
  void tokenCannotBeVerifiedWhileControlDatabaseIsDown() {
    String token = firstInstance.begin(JANE, CLIENT).refreshToken();
    reachable = false;
    assertThat(firstInstance.renew(token, CLIENT))
        .isInstanceOf(SessionRenewal.DatabaseUnavailable.class);

    String unstoredToken = firstInstance.begin(JANE, CLIENT).refreshToken();
    reachable = true;

    assertThat(firstInstance.renew(unstoredToken, CLIENT))
        .isInstanceOf(SessionRenewal.Refused.class);
    assertThat(renew(firstInstance, token)).isNotNull();
    records.failing = true;
    assertThat(firstInstance.renew(token, CLIENT))
        .isInstanceOf(SessionRenewal.DatabaseUnavailable.class);
  }

  private static SessionRenewal.Renewed renew(StoredSessionService instance, String token) {
    return (SessionRenewal.Renewed) instance.renew(token, CLIENT);
  }

  private StoredSessionService createInstance(ManualTime clock) {
    return createInstance(clock, KEY, Optional.empty());
  }

  private StoredSessionService createInstance(
      ManualTime clock, SecretKey key, Optional<SecretKey> previous) {
    return new StoredSessionService(
        records,
        () -> reachable,
        key,
        previous,
        new SecureRandom(),
        events::add,
        () -> new UUID(0, ids.incrementAndGet()),
        clock);
  }
}
