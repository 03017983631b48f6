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
import org.failoverdashboard.monitoring.api.sharing.SharedCounts;
import org.failoverdashboard.regions.api.secrets.Sha256;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.ldap.DirectoryAwayException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers wrong passwords and makes whoever sends them wait, the longer the more there were.
 *
 * <p>Counted in Redis, for all instances together, and in memory as well: the higher of the two
 * counts, so that guessing goes on no faster while Redis is away. A name that nobody has is counted
 * like any other; names are kept as hashes, since people type passwords into the wrong field.
 *
 * <p>While nobody can say whether a guess is right, it is counted apart by the same rules: so
 * nobody guesses faster meanwhile, and nothing of it counts once somebody can say again.
 *
 * <p>Guesses at the same time are no way around it: with one name from one address they are looked
 * at one after the other; with one name, or from one address, no more at once than are still free.
 */
final class Attempts {
  private static final int MOST_REMEMBERED = 100_000;

  /**
   * After how many wrong passwords somebody waits, and how long: twice as long after each further
   * one.
   *
   * @param free so many cost nothing
   * @param first the wait after the next one
   * @param longest no wait is longer, so that a stranger's guesses cannot keep an owner out for
   *     good
   */
  private record LockOut(int free, Duration first, Duration longest) {
    /** One name tried from one address. */
    static final LockOut NAME_AND_ADDRESS =
        new LockOut(5, Duration.ofSeconds(1), Duration.ofMinutes(15));

    /** Any names tried from one address: many people may share one. */
    static final LockOut ADDRESS = new LockOut(50, Duration.ofSeconds(1), Duration.ofMinutes(15));

    /** One name tried from anywhere. */
    static final LockOut NAME = new LockOut(100, Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** For so long after the last wrong one all are remembered. */
    static final Duration REMEMBERED = Duration.ofHours(1);

    private static final int MOST_DOUBLINGS = 20;

    /**
     * @param wrong how many wrong ones there were, the last one among them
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
   * @param untilNanos by the monotonic clock; nobody waits before
   */
  private record State(long wrong, long untilNanos) {}

  private final SharedCounts shared;
  private final Time time;
  private final Cache<String, State> states;

  /** By name and address; gone as soon as nobody holds or awaits it. */
  private final Cache<String, Lock> turns = Caffeine.newBuilder().weakValues().build();

  /** How many guesses are being looked at, by the key of the counter. */
  private final Map<String, Integer> looking = new HashMap<>();

  Attempts(SharedCounts shared, Time time) {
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
   * Finds out whom a password belongs to; empty for nobody.
   *
   * @param <E> says that it is right, and lets nobody in all the same
   */
  interface Look<E extends Exception> {
    Optional<Identity> at() throws E;
  }

  /**
   * Looks at a guess unless it comes too soon. A right one forgives what was wrong with that name
   * from that address.
   *
   * @param look compares the password; takes its time
   * @throws DirectoryAwayException when that does
   * @throws E when that does; nothing is counted
   */
  <E extends Exception> Answer guess(String name, String address, Look<E> look) throws E {
    List<Counter> counters = counters(name, address);
    Lock turn = turns.get(counters.getFirst().key(), _ -> new ReentrantLock());
    turn.lock();
    try {
      Duration wait = begin(counters);
      return wait.isPositive() ? new Answer.Wait(wait) : looked(counters, look);
    } finally {
      turn.unlock();
    }
  }

  private <E extends Exception> Answer looked(List<Counter> counters, Look<E> look) throws E {
    try {
      Optional<Identity> who = look.at();
      counters.forEach(counter -> forgive(counter.apart().key()));
      if (who.isPresent()) {
        forgive(counters.getFirst().key());
      } else {
        counters.forEach(this::wrong);
      }
      return Answer.of(who);
    } catch (DirectoryAwayException unsure) {
      counters.forEach(counter -> wrong(counter.apart()));
      throw unsure;
    } finally {
      end(counters);
    }
  }

  /** How long this one has to wait; zero when it is looked at. */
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

  private void forgive(String key) {
    if (states.getIfPresent(key) != null) {
      states.invalidate(key);
      shared.forget(key);
    }
  }

  private State after(Counter counter, @Nullable State before, long elsewhere) {
    long wrong = Math.max(elsewhere, before == null ? 1 : before.wrong() + 1);
    return new State(wrong, time.nanoTime() + counter.rule().after(wrong).toNanos());
  }

  /**
   * Directories take many spellings for one name: in wide letters, with other accents, and more
   * spaces (RFC 4518, 2). Each would have guesses of its own.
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
