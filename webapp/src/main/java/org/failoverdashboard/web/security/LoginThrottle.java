package org.failoverdashboard.web.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.text.Normalizer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.jspecify.annotations.Nullable;

/**
 * Throttles password attempts with exponential backoff.
 *
 * <p>Failures are counted in Redis for all instances, and also in memory. The higher count applies,
 * so throttling continues while Redis is unavailable. Unknown names are counted too. Names are
 * hashed, because users sometimes type a password into the name field.
 *
 * <p>Attempts during an LDAP outage are throttled by separate counters, which are cleared once
 * passwords can be checked again.
 *
 * <p>Concurrency does not bypass the limits. Attempts for one name from one address are serialized.
 * For one name or one address, no more run at once than there are free attempts left.
 */
final class LoginThrottle {
  private static final int MAX_CACHE_SIZE = 100_000;

  /**
   * A lockout rule. The wait doubles with each further failure.
   *
   * @param free the number of failures without a wait
   * @param first the initial wait
   * @param longest the maximum wait, so that an attacker cannot lock a user out permanently
   */
  private record LockOut(int free, Duration first, Duration longest) {
    /** One name tried from one address. */
    static final LockOut NAME_AND_ADDRESS_RULE =
        new LockOut(5, Duration.ofSeconds(1), Duration.ofMinutes(15));

    /** Any names tried from one address, which many users may share. */
    static final LockOut ADDRESS_RULE =
        new LockOut(50, Duration.ofSeconds(1), Duration.ofMinutes(15));

    /** One name tried from anywhere. */
    static final LockOut NAME = new LockOut(100, Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** How long failures are kept after the last one. */
    static final Duration RETENTION = Duration.ofHours(1);

    private static final int MAX_DOUBLINGS = 20;

    /**
     * @param failures the number of failures, including the latest
     */
    Duration afterFailure(long failures) {
      if (failures <= free) {
        return Duration.ZERO;
      }
      long doublings = Math.min(failures - free - 1, MAX_DOUBLINGS);
      Duration delay = first.multipliedBy(1L << doublings);
      return delay.compareTo(longest) < 0 ? delay : longest;
    }
  }

  private record Counter(String key, LockOut rule) {
    Counter unverifiedCounter() {
      return new Counter("unsure-" + key, rule);
    }
  }

  /**
   * @param untilNanos the end of the lockout on the monotonic clock
   */
  private record State(long wrong, long untilNanos) {}

  private final SharedCounters shared;
  private final Time time;
  private final Cache<String, State> states;

  /** Locks by name and address, dropped when no thread uses them. */
  private final Cache<String, Lock> locks = Caffeine.newBuilder().weakValues().build();

  /** The number of attempts in progress, by counter key. */
  private final Map<String, Integer> inFlight = new HashMap<>();

  LoginThrottle(SharedCounters shared, Time time) {
    this.shared = shared;
    this.time = time;
    this.states =
        Caffeine.newBuilder()
            .maximumSize(MAX_CACHE_SIZE)
            .expireAfterWrite(LockOut.RETENTION)
            .ticker(time::nanoTime)
            .build();
  }

  /**
   * Checks a password and returns the identity, or empty if it is wrong.
   *
   * @param <E> thrown if the password is correct but sign-in is refused
   */
  interface CredentialCheck<E extends Exception> {
    Optional<Identity> verify() throws E;
  }

  /**
   * Checks a password unless the attempt is throttled. Success resets the counter for this name and
   * address.
   *
   * @param credentialCheck checks the password; may be slow
   * @throws LdapUnavailableException if the check throws it
   * @throws E if the check throws it; the attempt is not counted
   */
  <E extends Exception> AuthenticationResult attempt(
      String name, String address, CredentialCheck<E> credentialCheck) throws E {
    List<Counter> counters = countersFor(name, address);
    Lock lock = locks.get(counters.getFirst().key(), _ -> new ReentrantLock());
    lock.lock();
    try {
      Duration delay = beginAttempt(counters);
      return delay.isPositive()
          ? new AuthenticationResult.Throttled(delay)
          : checkAndCount(counters, credentialCheck);
    } finally {
      lock.unlock();
    }
  }

  private <E extends Exception> AuthenticationResult checkAndCount(
      List<Counter> counters, CredentialCheck<E> credentialCheck) throws E {
    try {
      Optional<Identity> identity = credentialCheck.verify();
      counters.forEach(counter -> resetCounter(counter.unverifiedCounter().key()));
      if (identity.isPresent()) {
        resetCounter(counters.getFirst().key());
      } else {
        counters.forEach(this::recordFailure);
      }
      return AuthenticationResult.of(identity);
    } catch (LdapUnavailableException unavailable) {
      counters.forEach(counter -> recordFailure(counter.unverifiedCounter()));
      throw unavailable;
    } finally {
      endAttempt(counters);
    }
  }

  /** Returns the remaining wait, or registers the attempt and returns zero. */
  private synchronized Duration beginAttempt(List<Counter> counters) {
    Duration delay =
        counters.stream().map(this::remainingDelay).max(Duration::compareTo).orElse(Duration.ZERO);
    if (!delay.isPositive()) {
      counters.forEach(counter -> inFlight.merge(counter.key(), 1, Integer::sum));
    }
    return delay;
  }

  private synchronized void endAttempt(List<Counter> counters) {
    counters.forEach(counter ->
        inFlight.computeIfPresent(counter.key(), (_, count) -> count == 1 ? null : count - 1));
  }

  private Duration remainingDelay(Counter counter) {
    Duration failureDelay = counterDelay(counter);
    Duration unverifiedDelay = counterDelay(counter.unverifiedCounter());
    return failureDelay.compareTo(unverifiedDelay) < 0 ? unverifiedDelay : failureDelay;
  }

  private Duration counterDelay(Counter counter) {
    State state = states.getIfPresent(counter.key());
    int concurrentAttempts = inFlight.getOrDefault(counter.key(), 0);
    long failureCount = state == null ? 0 : state.wrong();
    if (concurrentAttempts > 0 && failureCount + concurrentAttempts > counter.rule().free()) {
      return counter.rule().first();
    }
    long remainingNanos = state == null ? 0 : state.untilNanos() - time.nanoTime();
    return remainingNanos > 0 ? Duration.ofNanos(remainingNanos) : Duration.ZERO;
  }

  private void recordFailure(Counter counter) {
    long sharedFailures = shared.add(counter.key(), LockOut.RETENTION).orElse(0);
    states
        .asMap()
        .compute(counter.key(), (_, before) -> afterFailure(counter, before, sharedFailures));
  }

  private void resetCounter(String key) {
    if (states.getIfPresent(key) != null) {
      states.invalidate(key);
      shared.reset(key);
    }
  }

  private State afterFailure(Counter counter, @Nullable State before, long sharedFailures) {
    long failures = Math.max(sharedFailures, before == null ? 1 : before.wrong() + 1);
    return new State(failures, time.nanoTime() + counter.rule().afterFailure(failures).toNanos());
  }

  /**
   * Normalizes the name. LDAP servers accept many spellings of one name (RFC 4518, 2), and each
   * would otherwise get its own attempts.
   */
  private static List<Counter> countersFor(String name, String address) {
    String normalized = Normalizer.normalize(name, Normalizer.Form.NFKD).toLowerCase(Locale.ROOT);
    String nameDigest = digest(normalized.replaceAll("[\\p{M}\\p{C}\\p{Z}\\s]", ""));
    return List.of(
        new Counter("sign-in:" + nameDigest + ":" + address, LockOut.NAME_AND_ADDRESS_RULE),
        new Counter("sign-in:from:" + address, LockOut.ADDRESS_RULE),
        new Counter("sign-in:as:" + nameDigest, LockOut.NAME));
  }

  private static String digest(String name) {
    return HexFormat.of().formatHex(Sha256.of(name), 0, 16);
  }
}
