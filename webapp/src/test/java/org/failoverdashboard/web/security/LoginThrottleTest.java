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
  void theFirstFewAreFreeAndThenEachWaitsTwiceAsLong() {
    wrong(loginThrottle, "jane", "10.0.0.1", 5);
    assertThat(right("jane ", "10.0.0.2")).isInstanceOf(AuthenticationResult.Authenticated.class);

    assertThat(wrong("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Unauthenticated.class);
    assertThat(wrong("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(1)));
    time.pass(Duration.ofSeconds(1));
    assertThat(wrong("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Unauthenticated.class);
    assertThat(right("Jane ", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(2)));

    time.pass(Duration.ofSeconds(2));
    assertThat(right("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  @Test
  void noWaitIsEndlessAndAnOwnerElsewhereIsNotKeptOut() {
    wrong(loginThrottle, "jane", "10.0.0.1", 45);

    assertThat(right("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofMinutes(15)));
    assertThat(right("jane", "10.0.0.2")).isInstanceOf(AuthenticationResult.Authenticated.class);
    assertThat(right("joan", "10.0.0.1")).isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  @Test
  void manyNamesFromOneAddressAndOneNameFromManyAddressesWaitToo() {
    for (int i = 0; i < 60; i++) {
      wrong(loginThrottle, "name" + i, "10.0.0.1", 1);
    }
    assertThat(right("another", "10.0.0.1")).isInstanceOf(AuthenticationResult.Throttled.class);

    for (int i = 0; i < 110; i++) {
      wrong(loginThrottle, "jane", "10.1.0." + i, 1);
    }
    assertThat(right("jane", "10.2.0.1")).isInstanceOf(AuthenticationResult.Throttled.class);
  }

  /** A directory would find the same person by each. */
  @ParameterizedTest
  @ValueSource(strings = {"jané doe", "ｊａｎｅ doe", "jane\ufe00 doe", "jane   doe", "\u200bjanedoe"})
  void anotherSpellingHasNoGuessesOfItsOwn(String spelled) {
    wrong(loginThrottle, "jane doe", "10.0.0.1", 6);

    assertThat(right(spelled, "10.0.0.1")).isInstanceOf(AuthenticationResult.Throttled.class);
  }

  @Test
  void aRightOneForgivesTheWrongOnes() {
    wrong(loginThrottle, "jane", "10.0.0.1", 5);
    right("jane", "10.0.0.1");
    wrong(loginThrottle, "jane", "10.0.0.1", 5);

    assertThat(right("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  @Test
  void guessesWithOneNameFromOneAddressAreLookedAtOneAfterTheOther() throws Exception {
    AtomicInteger atOnce = new AtomicInteger();
    AtomicInteger looked = new AtomicInteger();
    List<Callable<AuthenticationResult>> guesses =
        Collections.nCopies(
            40,
            () ->
                loginThrottle.attempt(
                    "jane",
                    "10.0.0.1",
                    () -> {
                      looked.incrementAndGet();
                      assertThat(atOnce.incrementAndGet()).isEqualTo(1);
                      Thread.yield();
                      atOnce.decrementAndGet();
                      return Optional.empty();
                    }));

    try (ExecutorService many = Executors.newFixedThreadPool(40)) {
      for (Future<AuthenticationResult> answer : many.invokeAll(guesses)) {
        assertThat(answer.get()).isNotInstanceOf(AuthenticationResult.Authenticated.class);
      }
    }
    assertThat(looked).hasValue(6);
  }

  @Test
  void ofGuessesFromOneAddressNoMoreAreLookedAtAtOnceThanAreFree() {
    AtomicInteger looked = new AtomicInteger();

    AuthenticationResult last = nested(looked, 0);

    assertThat(looked).hasValue(51);
    assertThat(last).isInstanceOf(AuthenticationResult.Unauthenticated.class);
    assertThat(right("another", "10.0.0.1")).isInstanceOf(AuthenticationResult.Throttled.class);
  }

  /** While each is being looked at the next one comes. */
  private AuthenticationResult nested(AtomicInteger looked, int i) {
    return loginThrottle.attempt(
        "name" + i,
        "10.0.0.1",
        () -> {
          looked.incrementAndGet();
          nested(looked, i + 1);
          return Optional.empty();
        });
  }

  @Test
  void aGuessThatCouldNotBeLookedAtIsOver() {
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

    assertThat(right("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  @Test
  void whileNobodyCanSayGuessingGoesOnNoFasterAndNothingOfItCountsLater() {
    for (int i = 0; i < 6; i++) {
      assertThatThrownBy(() -> unsure("jane", "10.0.0.1"))
          .isInstanceOf(LdapUnavailableException.class);
    }
    assertThat(unsure("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(1)));
    assertThat(right("jane", "10.0.0.2")).isInstanceOf(AuthenticationResult.Authenticated.class);

    time.pass(Duration.ofSeconds(1));
    wrong(loginThrottle, "jane", "10.0.0.1", 5);

    assertThat(right("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  @Test
  void whatOtherInstancesCountedCountsHere() {
    wrong(new LoginThrottle(redis, time), "jane", "10.0.0.1", 6);
    wrong("jane", "10.0.0.1");

    assertThat(right("jane", "10.0.0.1"))
        .isEqualTo(new AuthenticationResult.Throttled(Duration.ofSeconds(2)));
  }

  @Test
  void withoutRedisItCountsByItself() {
    redis.away = true;
    wrong(loginThrottle, "jane", "10.0.0.1", 6);

    assertThat(right("jane", "10.0.0.1")).isInstanceOf(AuthenticationResult.Throttled.class);
  }

  @Test
  void noNameIsKept() {
    wrong("my password", "10.0.0.1");

    assertThat(redis.counts.keySet()).isNotEmpty().noneMatch(key -> key.contains("my password"));
  }

  /** So many, each as soon as it is looked at. */
  private void wrong(LoginThrottle where, String name, String address, int many) {
    for (int i = 0; i < many; i++) {
      while (where.attempt(name, address, Optional::empty)
          instanceof AuthenticationResult.Throttled(Duration left)) {
        time.pass(left);
      }
    }
  }

  private AuthenticationResult wrong(String name, String address) {
    return loginThrottle.attempt(name, address, Optional::empty);
  }

  private AuthenticationResult unsure(String name, String address) {
    return loginThrottle.attempt(
        name,
        address,
        () -> {
          throw new LdapUnavailableException("ldaps://directory", new IOException("refused"));
        });
  }

  private AuthenticationResult right(String name, String address) {
    return loginThrottle.attempt(
        name, address, () -> Optional.of(Identity.person(name, List.of(), false, 0)));
  }
}
