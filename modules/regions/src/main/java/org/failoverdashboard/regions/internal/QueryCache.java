package org.failoverdashboard.regions.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.QueryCacheStats;

/**
 * Caches the results of frequent inventory queries for a few seconds.
 *
 * <p>Invariants: it holds at most {@value #MAX_ENTRIES} entries, each for at most twice the time to
 * live. A local write invalidates it before returning. Another instance's write invalidates it
 * through Redis, or by expiry if Redis is unavailable. One caller refreshes an expired entry while
 * the others get the stale value, so that waiting callers cannot exhaust the server's threads.
 */
@SingletonBean
final class QueryCache implements QueryCacheStats {
  static final Duration TIME_TO_LIVE = Duration.ofSeconds(5);
  private static final int MAX_ENTRIES = 64;

  /**
   * A typed cache key.
   *
   * @param <T> the result type; callers must not modify results
   */
  @SuppressWarnings("UnusedTypeParameter") // links the result type to the key
  record Query<T>(String name) {}

  /** The generation keeps a load that overlaps an invalidation from being served afterwards. */
  private record Key(Query<?> query, long generation) {}

  private record Answer(Object value, long readNanos, AtomicBoolean readAgain) {}

  private final Time time;
  private final AtomicLong generation = new AtomicLong();
  private final LongAdder renewalCount = new LongAdder();
  private final Cache<Key, Answer> answers;

  @Inject
  QueryCache(Time time) {
    this.time = time;
    this.answers =
        Caffeine.newBuilder()
            .maximumSize(MAX_ENTRIES)
            .expireAfterWrite(TIME_TO_LIVE.multipliedBy(2))
            .ticker(time::nanoTime)
            .executor(Runnable::run)
            .recordStats()
            .build();
  }

  /** Returns the cached result or loads it. Concurrent callers share the initial load. */
  @SuppressWarnings("unchecked") // a key only ever maps to a result of its type
  <T extends Object> T get(Query<T> query, Supplier<T> loader) {
    Key key = new Key(query, generation.get());
    Answer answer = answers.get(key, _ -> loadEntry(loader));
    boolean expired = time.nanoTime() - answer.readNanos() >= TIME_TO_LIVE.toNanos();
    if (expired && answer.readAgain().compareAndSet(false, true)) {
      answer = renewEntry(key, answer, loader);
    }
    return (T) answer.value();
  }

  private <T extends Object> Answer loadEntry(Supplier<T> loader) {
    long startNanos = time.nanoTime();
    return new Answer(loader.get(), startNanos, new AtomicBoolean());
  }

  private <T extends Object> Answer renewEntry(Key key, Answer staleEntry, Supplier<T> loader) {
    renewalCount.increment();
    try {
      Answer freshEntry = loadEntry(loader);
      answers.put(key, freshEntry);
      return freshEntry;
    } finally {
      staleEntry.readAgain().set(false);
    }
  }

  /** Invalidates all entries, including those that are being loaded. */
  void invalidate() {
    generation.incrementAndGet();
    answers.invalidateAll();
  }

  @Override
  public long hits() {
    return answers.stats().hitCount() - renewalCount.sum();
  }

  @Override
  public long misses() {
    return answers.stats().missCount() + renewalCount.sum();
  }

  @Override
  public long entries() {
    answers.cleanUp();
    return answers.estimatedSize();
  }
}
