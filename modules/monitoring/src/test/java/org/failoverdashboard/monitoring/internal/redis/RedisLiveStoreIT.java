package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.embedded.RedisSettings.Role;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.api.redisnode.RedisNode.InfoSection;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.client.codec.StringCodec;

/** Tests state sharing against a real Redis server, including outages. */
@Timeout(60)
class RedisLiveStoreIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final Time time = new SystemTime();
  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final StubMonitoringService watched = new StubMonitoringService(observationScenario);
  private RedisServer redis;
  private RedissonClient client;
  private RedisLiveStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    redis =
        new RedisServer(
            new RedisSettings(directory, PortAllocator.shared().next(), "s3cret", false), time);
    client = RedisClientFactory.of(RedisUrl.parse(redis.url()));
    store =
        new RedisLiveStore(
            RedisClientFactory.of(RedisUrl.parse(redis.url())),
            watched,
            Thread.ofVirtual().factory(),
            time);
    store.start();
  }

  @AfterEach
  void close() {
    store.close();
    client.shutdown();
    redis.close();
  }

  @Test
  void storesLatestViewWithFailuresAndTimeToLive() {
    redis.start();
    observationScenario.at(100).fails("us", FailureKind.REFUSED);

    store.share(watched.view());
    await(() -> stored() != null);

    assertThat(stored())
        .contains("\"observer\":\"scene\"", "\"kind\":\"REFUSED\"", "\"name\":\"orders\"");
    assertThat(client.getBucket(watched.key()).remainTimeToLive())
        .isBetween(1L, RedisKeyLayout.TIME_TO_LIVE.toMillis());
    assertThat(
            client
                .<String>getScoredSortedSet(
                    RedisKeyLayout.observersKey(observationScenario.seen().cluster().id()),
                    StringCodec.INSTANCE)
                .readAll())
        .containsExactly("scene");
  }

  @Test
  void publishesViewChanges() throws InterruptedException {
    redis.start();
    LinkedBlockingQueue<String> heard = new LinkedBlockingQueue<>();
    client
        .getTopic(RedisKeyLayout.CHANGES, StringCodec.INSTANCE)
        .addListener(String.class, (_, message) -> heard.add(message));

    store.share(watched.view());

    assertThat(heard.poll(20, TimeUnit.SECONDS)).contains("\"name\":\"orders\"");
  }

  @Test
  void inventoryEditNotifiesOnlyOtherInstances() throws InterruptedException {
    redis.start();
    LinkedBlockingQueue<String> heard = new LinkedBlockingQueue<>();
    LinkedBlockingQueue<String> heardHere = new LinkedBlockingQueue<>();
    RTopic edits = client.getTopic(RedisKeyLayout.INVENTORY, StringCodec.INSTANCE);
    edits.addListener(String.class, (_, editor) -> heard.add(editor));
    store.ensureSubscribed(_ -> {}, () -> heardHere.add("here"));
    await(() -> edits.countSubscribers() == 2);

    store.publishInventoryEdit();
    await(() -> heard.contains("scene"));
    edits.publish("another");

    assertThat(heardHere.poll(20, TimeUnit.SECONDS)).isNotNull();
    assertThat(heardHere.poll(300, TimeUnit.MILLISECONDS)).as("heard of its own edit").isNull();
  }

  @Test
  void countersAreSharedAndExpire() {
    redis.start();
    SharedCounters here = store.counts(time);
    SharedCounters there = new RedisCounters(client, time);
    await(() -> here.add("once", Duration.ofMinutes(1)).isPresent());

    there.addAll(Map.of("jane", 3, "joan", 1), Duration.ofMinutes(1));

    assertThat(here.addAll(Map.of("jane", 4, "joan", 0), Duration.ofMinutes(1)))
        .isEqualTo(Map.of("jane", 7L, "joan", 1L));
    assertThat(client.getAtomicLong("failover:count:jane").remainTimeToLive())
        .isBetween(1L, Duration.ofMinutes(1).toMillis());
    redis.kill();
    assertThat(here.addAll(Map.of("jane", 1), Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void usesDatabaseFromUrl() {
    redis.start();
    RedissonClient second = RedisClientFactory.of(RedisUrl.parse(redis.url() + "/2"));
    try {
      second.<String>getBucket("here").set("written");
    } finally {
      second.shutdown();
    }

    assertThat(client.getRedisNodes(RedisNodes.SINGLE).getInstance().info(InfoSection.KEYSPACE))
        .containsOnlyKeys("db2");
  }

  /** Uses the exact command from the manual. */
  @Test
  void documentedAclIsSufficient(@TempDir Path directory) throws Exception {
    String command = "ACL SETUSER ";
    String user =
        Files.readString(Path.of("../../docs/reference/security.md"))
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith(command))
            .findFirst()
            .orElseThrow()
            .substring(command.length());
    int port = PortAllocator.shared().next();
    RedisSettings settings =
        new RedisSettings(directory, port, "s3cret", false, Role.SERVER, List.of("user " + user));
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    try (RedisServer limited = new RedisServer(settings, time)) {
      limited.start();
      try (RedisLiveStore sharing =
          RedisLiveStore.at(
              "redis://failover:PASSWORD@127.0.0.1:" + port,
              watched,
              Thread.ofVirtual().factory(),
              time)) {
        sharing.start();
        await(sharing::available);
        sharing.ensureSubscribed(heard::add, () -> {});
        await(() -> {
          sharing.share(watched.view());
          return !heard.isEmpty();
        });
        sharing.publishInventoryEdit();
        SharedCounters counts = sharing.counts(time);
        assertThat(counts.add("jane", Duration.ofMinutes(1))).hasValue(1);
        assertThat(counts.addAll(Map.of("jane", 2), Duration.ofMinutes(1)))
            .isEqualTo(Map.of("jane", 3L));
        counts.reset("jane");
        assertThat(counts.add("jane", Duration.ofMinutes(1))).hasValue(1);
      }
    }
  }

  @Test
  void startsWithoutRedisAndRecoversAfterOutages() {
    store.share(watched.view());
    assertThat(store.available()).isFalse();

    redis.start();
    await(store::available);
    sharesAgain();

    redis.kill();
    await(() -> !store.available());
    redis.start();
    await(store::available);
    sharesAgain();
  }

  /** As in the seconds after a start, when every node is probed for the first time. */
  @Test
  void threadStarvationDoesNotMarkRedisUnavailable() {
    redis.start();
    AtomicBoolean busy = new AtomicBoolean();
    ManualTime clock = new ManualTime();
    ThreadFactory threads = work -> Thread.ofVirtual().unstarted(busy.get() ? () -> {} : work);
    try (RedisLiveStore asked = RedisLiveStore.at(redis.url(), watched, threads, clock)) {
      BooleanSupplier availableLater =
          () -> {
            clock.pass(Duration.ofSeconds(2));
            return asked.available();
          };
      await(availableLater);

      busy.set(true);
      await(availableLater);

      redis.kill();
      assertThat(availableLater.getAsBoolean()).isFalse();
    }
  }

  /** At startup, the subscription precedes the first probes, and the health check follows them. */
  @Test
  void pingNeedsNoThreadAfterSubscription() {
    redis.start();
    AtomicBoolean busy = new AtomicBoolean();
    ManualTime clock = new ManualTime();
    ThreadFactory threads = work -> Thread.ofVirtual().unstarted(busy.get() ? () -> {} : work);
    try (RedisLiveStore asked = RedisLiveStore.at(redis.url(), watched, threads, clock)) {
      await(() -> {
        busy.set(false);
        asked.ensureSubscribed(_ -> {}, () -> {});
        busy.set(true);
        clock.pass(Duration.ofSeconds(2));
        return asked.available();
      });

      assertThat(client.getTopic(RedisKeyLayout.CHANGES).countSubscribers()).isOne();
    }
  }

  @Test
  void healthCheckReturnsQuicklyWithoutRedis() {
    long asked = time.nanoTime();
    for (int i = 0; i < 100; i++) {
      assertThat(store.available()).isFalse();
    }
    assertThat(Duration.ofNanos(time.nanoTime() - asked))
        .as("far less than one connect timeout per call")
        .isLessThan(Duration.ofSeconds(30));
  }

  @Test
  void sharingNeverWaitsForRedis() {
    List<ClusterView> views = List.of(watched.view());
    long began = time.nanoTime();
    for (int i = 0; i < 10_000; i++) {
      views.forEach(store::share);
    }
    assertThat(Duration.ofNanos(time.nanoTime() - began)).isLessThan(Duration.ofSeconds(30));
  }

  private void sharesAgain() {
    await(() -> {
      store.share(watched.view());
      return stored() != null;
    });
  }

  private @Nullable String stored() {
    return client.<String>getBucket(watched.key(), StringCodec.INSTANCE).get();
  }

  private void await(BooleanSupplier condition) {
    Eventually.holds("what the test asks for", LIMIT, condition::getAsBoolean);
  }
}
