package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoginThrottleTest {
  private final ManualTime time = new ManualTime();
  private final CountsOfAll redis = new CountsOfAll();
  private final LoginThrottle loginThrottle = new LoginThrottle(redis, time);

  @Test
  void delayDoublesAfterUnthrottledAttemptsAreUsedUp() {
    failAttempts(loginThrottle, "jane", "10.0.0.1", 5);
    assertAuthenticated("jane ", "10.0.0.2");

    assertThat(failAttempts("jane", "10.0.0.1"))
        .isInstanceOf(AuthenticationResult.Unauthenticated.class);
    assertThat(failAttempts("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(1)));
    time.pass(Duration.ofSeconds(1));
    assertThat(failAttempts("jane", "10.0.0.1"))
        .isInstanceOf(AuthenticationResult.Unauthenticated.class);
    assertThat(attemptWithCorrectPassword("Jane ", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(2)));

    time.pass(Duration.ofSeconds(2));
    assertAuthenticated("jane", "10.0.0.1");
  }

  @Test
  void delayIsCappedAndOtherAddressesAreNotLockedOut() {
    failAttempts(loginThrottle, "jane", "10.0.0.1", 45);

    assertThat(attemptWithCorrectPassword("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofMinutes(15)));
    assertAuthenticated("jane", "10.0.0.2");
    assertAuthenticated("joan", "10.0.0.1");
  }

  @Test
  void throttlesLoginsPerAddressAndPerUserName() {
    for (int i = 0; i < 60; i++) {
      failAttempts(loginThrottle, "name" + i, "10.0.0.1", 1);
    }
    assertThrottled("another", "10.0.0.1");

    for (int i = 0; i < 110; i++) {
      failAttempts(loginThrottle, "jane", "10.1.0." + i, 1);
    }
    assertThrottled("jane", "10.2.0.1");
  }

  /** An LDAP directory would resolve all variants to the same user. */
  @ParameterizedTest
  @ValueSource(strings = {"jané doe", "ｊａｎｅ doe", "jane\ufe00 doe", "jane   doe", "\u200bjanedoe"})
  void userNameVariantsShareOneFailureCounter(String variant) {
    failAttempts(loginThrottle, "jane doe", "10.0.0.1", 6);

    assertThrottled(variant, "10.0.0.1");
  }

  @Test
  void successResetsFailureCount() {
    failAttempts(loginThrottle, "jane", "10.0.0.1", 5);
    attemptWithCorrectPassword("jane", "10.0.0.1");
    failAttempts(loginThrottle, "jane", "10.0.0.1", 5);

    assertAuthenticated("jane", "10.0.0.1");
  }

  @Test
  void serializesAttemptsForSameNameAndAddress() throws Exception {
    AtomicInteger concurrent = new AtomicInteger();
    AtomicInteger checkCount = new AtomicInteger();
    List<Callable<AuthenticationResult>> guesses =
        Collections.nCopies(
            40,
            () ->
                loginThrottle.attempt(
                    "jane",
                    "10.0.0.1",
                    () -> {
                      checkCount.incrementAndGet();
                      assertThat(concurrent.incrementAndGet()).isEqualTo(1);
                      Thread.yield();
                      concurrent.decrementAndGet();
                      return Optional.empty();
                    }));

    try (ExecutorService executor = Executors.newFixedThreadPool(40)) {
      for (Future<AuthenticationResult> result : executor.invokeAll(guesses)) {
        assertThat(result.get()).isNotInstanceOf(AuthenticationResult.Authenticated.class);
      }
    }
    assertThat(checkCount).hasValue(6);
  }

  @Test
  void concurrentPasswordChecksPerAddressCannotExceedUnthrottledAttempts() {
    AtomicInteger checkCount = new AtomicInteger();

    AuthenticationResult last = attemptNested(checkCount, 0);

    assertThat(checkCount).hasValue(51);
    assertThat(last).isInstanceOf(AuthenticationResult.Unauthenticated.class);
    assertThrottled("another", "10.0.0.1");
  }

  /** While each is being looked at the next one comes. */
  private AuthenticationResult attemptNested(AtomicInteger checkCount, int i) {
    return loginThrottle.attempt(
        "name" + i,
        "10.0.0.1",
        () -> {
          checkCount.incrementAndGet();
          attemptNested(checkCount, i + 1);
          return Optional.empty();
        });
  }

  @Test
  void passwordCheckErrorDoesNotConsumeLoginAttempt() {
    for (int i = 0; i < 60; i++) {
      assertThatThrownBy(() ->
              loginThrottle.attempt(
                  "jane",
                  "10.0.0.1",
                  () -> {
                    throw new IllegalStateException("no such algorithm");
                  }))
          .hasMessage("no such algorithm");
    }

    assertAuthenticated("jane", "10.0.0.1");
  }

  @Test
  void attemptsDuringOutageAreThrottledButNotCountedAfterwards() {
    for (int i = 0; i < 6; i++) {
      assertThatThrownBy(() -> attemptDuringOutage("jane", "10.0.0.1"))
          .isInstanceOf(LdapUnavailableException.class);
    }
    assertThat(attemptDuringOutage("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(1)));
    assertAuthenticated("jane", "10.0.0.2");

    time.pass(Duration.ofSeconds(1));
    failAttempts(loginThrottle, "jane", "10.0.0.1", 5);

    assertAuthenticated("jane", "10.0.0.1");
  }

  @Test
  void countsFailuresFromOtherInstances() {
    failAttempts(new LoginThrottle(redis, time), "jane", "10.0.0.1", 6);
    failAttempts("jane", "10.0.0.1");

    assertThat(attemptWithCorrectPassword("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(2)));
  }

  @Test
  void countsLoginFailuresLocallyWithoutRedis() {
    redis.unavailable = true;
    failAttempts(loginThrottle, "jane", "10.0.0.1", 6);

    assertThrottled("jane", "10.0.0.1");
  }

  @Test
  void counterKeysContainNoUsername() {
    failAttempts("my password", "10.0.0.1");

    assertThat(redis.counts.keySet()).isNotEmpty().noneMatch(key -> key.contains("my password"));
  }

  /** So many, each as soon as it is looked at. */
  private void failAttempts(LoginThrottle throttle, String name, String address, int count) {
    for (int i = 0; i < count; i++) {
      while (throttle.attempt(name, address, Optional::empty)
          instanceof AuthenticationResult.Throttled(Duration left)) {
        time.pass(left);
      }
    }
  }

  private AuthenticationResult failAttempts(String name, String address) {
    return loginThrottle.attempt(name, address, Optional::empty);
  }

  private void assertAuthenticated(String name, String address) {
    assertThat(attemptWithCorrectPassword(name, address))
        .isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  private void assertThrottled(String name, String address) {
    assertThat(attemptWithCorrectPassword(name, address))
        .isInstanceOf(AuthenticationResult.Throttled.class);
  }

  private AuthenticationResult attemptDuringOutage(String name, String address) {
    return loginThrottle.attempt(
        name,
        address,
        () -> {
          throw new LdapUnavailableException("ldaps://directory", new IOException("refused"));
        });
  }

  private AuthenticationResult attemptWithCorrectPassword(String name, String address) {
    return loginThrottle.attempt(
        name, address, () -> Optional.of(Identity.user(name, List.of(), false, 0)));
  }
}
