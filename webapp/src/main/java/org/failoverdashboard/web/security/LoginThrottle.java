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
  private static final int MOST_REMEMBERED = 100_000;

  /**
   * A lockout rule. The wait doubles with each further failure.
   *
   * @param free the number of failures without a wait
   * @param first the initial wait
   * @param longest the maximum wait, so that an attacker cannot lock a user out permanently
   */
  private record LockOut(int free, Duration first, Duration longest) {
    /** One name tried from one address. */
    static final LockOut NAME_AND_ADDRESS =
        new LockOut(5, Duration.ofSeconds(1), Duration.ofMinutes(15));

    /** Any names tried from one address, which many users may share. */
    static final LockOut ADDRESS = new LockOut(50, Duration.ofSeconds(1), Duration.ofMinutes(15));

    /** One name tried from anywhere. */
    static final LockOut NAME = new LockOut(100, Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** How long failures are kept after the last one. */
    static final Duration REMEMBERED = Duration.ofHours(1);

    private static final int MOST_DOUBLINGS = 20;

    /**
     * @param wrong the number of failures, including the latest
     */
    Duration after(long wrong) {
      if (wrong <= free) {
        return Duration.ZERO;
      }
      long doublings = Math.min(wrong - free - 1, MOST_DOUBLINGS);
      Duration wait = first.multipliedBy(1L << doublings);
      return wait.compareTo(longest) < 0 ? wait : longest;
    }
  }

  private record Counter(String key, LockOut rule) {
    Counter apart() {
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
  private final Cache<String, Lock> turns = Caffeine.newBuilder().weakValues().build();

  /** The number of attempts in progress, by counter key. */
  private final Map<String, Integer> looking = new HashMap<>();

  LoginThrottle(SharedCounters shared, Time time) {
    this.shared = shared;
    this.time = time;
    this.states =
        Caffeine.newBuilder()
            .maximumSize(MOST_REMEMBERED)
            .expireAfterWrite(LockOut.REMEMBERED)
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
    List<Counter> counters = counters(name, address);
    Lock turn = turns.get(counters.getFirst().key(), _ -> new ReentrantLock());
    turn.lock();
    try {
      Duration wait = begin(counters);
      return wait.isPositive()
          ? new AuthenticationResult.Throttled(wait)
          : checkAndCount(counters, credentialCheck);
    } finally {
      turn.unlock();
    }
  }

  private <E extends Exception> AuthenticationResult checkAndCount(
      List<Counter> counters, CredentialCheck<E> credentialCheck) throws E {
    try {
      Optional<Identity> who = credentialCheck.verify();
      counters.forEach(counter -> reset(counter.apart().key()));
      if (who.isPresent()) {
        reset(counters.getFirst().key());
      } else {
        counters.forEach(this::wrong);
      }
      return AuthenticationResult.of(who);
    } catch (LdapUnavailableException unsure) {
      counters.forEach(counter -> wrong(counter.apart()));
      throw unsure;
    } finally {
      end(counters);
    }
  }

  /** Returns the remaining wait, or registers the attempt and returns zero. */
  private synchronized Duration begin(List<Counter> counters) {
    Duration wait =
        counters.stream().map(this::left).max(Duration::compareTo).orElse(Duration.ZERO);
    if (!wait.isPositive()) {
      counters.forEach(counter -> looking.merge(counter.key(), 1, Integer::sum));
    }
    return wait;
  }

  private synchronized void end(List<Counter> counters) {
    counters.forEach(counter ->
        looking.computeIfPresent(counter.key(), (_, many) -> many == 1 ? null : many - 1));
  }

  private Duration left(Counter counter) {
    Duration sure = counted(counter);
    Duration unsure = counted(counter.apart());
    return sure.compareTo(unsure) < 0 ? unsure : sure;
  }

  private Duration counted(Counter counter) {
    State state = states.getIfPresent(counter.key());
    int atOnce = looking.getOrDefault(counter.key(), 0);
    long wrong = state == null ? 0 : state.wrong();
    if (atOnce > 0 && wrong + atOnce > counter.rule().free()) {
      return counter.rule().first();
    }
    long nanos = state == null ? 0 : state.untilNanos() - time.nanoTime();
    return nanos > 0 ? Duration.ofNanos(nanos) : Duration.ZERO;
  }

  private void wrong(Counter counter) {
    long elsewhere = shared.add(counter.key(), LockOut.REMEMBERED).orElse(0);
    states.asMap().compute(counter.key(), (_, before) -> after(counter, before, elsewhere));
  }

  private void reset(String key) {
    if (states.getIfPresent(key) != null) {
      states.invalidate(key);
      shared.reset(key);
    }
  }

  private State after(Counter counter, @Nullable State before, long elsewhere) {
    long wrong = Math.max(elsewhere, before == null ? 1 : before.wrong() + 1);
    return new State(wrong, time.nanoTime() + counter.rule().after(wrong).toNanos());
  }

  /**
   * Normalizes the name. LDAP servers accept many spellings of one name (RFC 4518, 2), and each
   * would otherwise get its own attempts.
   */
  private static List<Counter> counters(String name, String address) {
    String letters = Normalizer.normalize(name, Normalizer.Form.NFKD).toLowerCase(Locale.ROOT);
    String who = digest(letters.replaceAll("[\\p{M}\\p{C}\\p{Z}\\s]", ""));
    return List.of(
        new Counter("sign-in:" + who + ":" + address, LockOut.NAME_AND_ADDRESS),
        new Counter("sign-in:from:" + address, LockOut.ADDRESS),
        new Counter("sign-in:as:" + who, LockOut.NAME));
  }

  private static String digest(String name) {
    return HexFormat.of().formatHex(Sha256.of(name), 0, 16);
  }
}
