package org.failoverdashboard.regions.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.internal.QueryCache.Query;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class QueryCacheTest {
  private static final Query<String> REGIONS = new Query<>("regions");

  private final PassingTime time = new PassingTime();
  private final QueryCache cache = new QueryCache(time);
  private int readCount;

  @Test
  void loadsOnceWithinTimeToLiveAndCountsRequests() {
    assertThat(queryRegions()).isEqualTo("read 1");
    time.advance(QueryCache.TIME_TO_LIVE.minusMillis(1));
    assertThat(queryRegions()).isEqualTo("read 1");
    time.advance(Duration.ofMillis(1));
    assertThat(queryRegions()).isEqualTo("read 2");

    assertThat(cache.hits()).isEqualTo(1);
    assertThat(cache.misses()).isEqualTo(2);
    assertThat(cache.entries()).isEqualTo(1);
  }

  @Test
  void servesStaleValueDuringRenewal() {
    queryRegions();
    time.advance(QueryCache.TIME_TO_LIVE);

    String renewedValue =
        cache.get(
            REGIONS,
            () -> {
              assertThat(queryRegions()).isEqualTo("read 1");
              return "renewed";
            });

    assertThat(renewedValue).isEqualTo("renewed");
    assertThat(queryRegions()).isEqualTo("renewed");
    assertThat(readCount).isEqualTo(1);
  }

  @Test
  void dropsUnrenewableValueAfterTwiceTheTimeToLive() {
    queryRegions();
    time.advance(QueryCache.TIME_TO_LIVE);
    assertThatThrownBy(this::queryWithFailingLoader).hasMessage("gone");
    assertThatThrownBy(this::queryWithFailingLoader)
        .as("the next one tries again")
        .hasMessage("gone");

    time.advance(QueryCache.TIME_TO_LIVE);

    assertThat(queryRegions()).isEqualTo("read 2");
  }

  @Test
  void reloadsCachedValueAfterWrite() {
    queryRegions();

    cache.invalidate();

    assertThat(queryRegions()).isEqualTo("read 2");
  }

  @Test
  void discardsValueLoadedDuringWrite() throws Exception {
    CountDownLatch loadStarted = new CountDownLatch(1);
    CompletableFuture<String> writeDone = new CompletableFuture<>();
    CompletableFuture<String> earlyRead =
        CompletableFuture.supplyAsync(() ->
            cache.get(
                REGIONS,
                () -> {
                  loadStarted.countDown();
                  return writeDone.join();
                }));
    loadStarted.await();

    cache.invalidate();
    assertThat(queryRegions()).isEqualTo("read 1");
    writeDone.complete("old");

    assertThat(earlyRead.get()).isEqualTo("old");
    assertThat(queryRegions()).isEqualTo("read 1");
  }

  @Test
  void doesNotCacheFailedLoad() {
    assertThatThrownBy(this::queryWithFailingLoader).hasMessage("gone");

    assertThat(queryRegions()).isEqualTo("read 1");
  }

  @Test
  void limitsNumberOfEntries() {
    for (int i = 0; i < 1_000; i++) {
      cache.get(new Query<String>("query " + i), () -> "answer");
    }

    assertThat(cache.entries()).isLessThanOrEqualTo(64);
  }

  private String queryWithFailingLoader() {
    return cache.get(
        REGIONS,
        () -> {
          throw new IllegalStateException("gone");
        });
  }

  private String queryRegions() {
    return cache.get(REGIONS, () -> "read " + ++readCount);
  }

  private static final class PassingTime implements Time {
    private long nanos;

    void advance(Duration duration) {
      nanos += duration.toNanos();
    }

    @Override
    public Instant now() {
      return Instant.EPOCH.plusNanos(nanos);
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void sleep(Duration duration) {
      advance(duration);
    }
  }
}
