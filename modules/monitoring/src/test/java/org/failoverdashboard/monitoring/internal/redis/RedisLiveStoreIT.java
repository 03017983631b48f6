package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.embedded.RedisSettings.Role;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.api.redisnode.RedisNode.InfoSection;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.client.RedisException;
import org.redisson.client.codec.StringCodec;

/** Tests state sharing against a real Redis server, including outages. */
@Timeout(60)
@Tag("monitoring")
class RedisLiveStoreIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Time time = new SystemTime();
  private final ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us");
  private final StubMonitoringService monitoring = new StubMonitoringService(observationScenario);
  private RedisServer redis;
  private RedissonClient client;
  private RedisLiveStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    redis =
        new RedisServer(
            new RedisSettings(directory, PortAllocator.shared().next(), "s3cret", false), time);
    client = RedisClientFactory.create(RedisUrl.parse(redis.url()));
    store =
        new RedisLiveStore(
            RedisClientFactory.create(RedisUrl.parse(redis.url())),
            monitoring,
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

    store.share(monitoring.view());
    await(() -> storedView() != null);

    assertThat(storedView())
        .contains("\"observer\":\"scene\"", "\"kind\":\"REFUSED\"", "\"name\":\"orders\"");
    assertThat(client.getBucket(monitoring.viewKey()).remainTimeToLive())
        .isBetween(1L, RedisKeyLayout.TIME_TO_LIVE.toMillis());
    assertThat(
            client
                .<String>getScoredSortedSet(
                    RedisKeyLayout.instancesKey(observationScenario.observations().cluster().id()),
                    StringCodec.INSTANCE)
                .readAll())
        .containsExactly("scene");
  }

  @Test
  void publishesViewChanges() throws InterruptedException {
    redis.start();
    LinkedBlockingQueue<String> messages = new LinkedBlockingQueue<>();
    client
        .getTopic(RedisKeyLayout.CHANGES_TOPIC, StringCodec.INSTANCE)
        .addListener(String.class, (_, message) -> messages.add(message));

    store.share(monitoring.view());

    assertThat(messages.poll(20, TimeUnit.SECONDS)).contains("\"name\":\"orders\"");
  }

  @Test
  void inventoryEditNotifiesOnlyOtherInstances() throws InterruptedException {
    redis.start();
    LinkedBlockingQueue<String> messages = new LinkedBlockingQueue<>();
    LinkedBlockingQueue<String> localMessages = new LinkedBlockingQueue<>();
    RTopic editTopic = client.getTopic(RedisKeyLayout.INVENTORY_TOPIC, StringCodec.INSTANCE);
    editTopic.addListener(String.class, (_, editingInstance) -> messages.add(editingInstance));
    store.ensureSubscribed(_ -> {}, () -> localMessages.add("here"));
    await(() -> editTopic.countSubscribers() == 2);

    store.publishInventoryEdit();
    await(() -> messages.contains("scene"));
    editTopic.publish("another");

    assertThat(localMessages.poll(20, TimeUnit.SECONDS)).isNotNull();
    assertThat(localMessages.poll(300, TimeUnit.MILLISECONDS)).as("heard of its own edit").isNull();
  }

  @Test
  void countersAreSharedAndExpire() {
    redis.start();
    SharedCounters localCounters = store.counters(time);
    SharedCounters remoteCounters = new RedisCounters(client, time);
    await(() -> localCounters.add("once", Duration.ofMinutes(1)).isPresent());

    remoteCounters.addAll(Map.of("jane", 3, "joan", 1), Duration.ofMinutes(1));

    assertThat(localCounters.addAll(Map.of("jane", 4, "joan", 0), Duration.ofMinutes(1)))
        .isEqualTo(Map.of("jane", 7L, "joan", 1L));
    assertThat(client.getAtomicLong("failover:count:jane").remainTimeToLive())
        .isBetween(1L, Duration.ofMinutes(1).toMillis());
    redis.kill();
    assertThat(localCounters.addAll(Map.of("jane", 1), Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void failedWritesRetainNoDirectMemory() {
    SharedViewMessage message =
        SharedViewMessage.create(
            "scene",
            monitoring.view(),
            observationScenario.observations(),
            time.nanoTime(),
            time.now());
    List<SharedViewMessage> batch = Collections.nCopies(500, message);
    var allocator = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT).metric();
    redis.start();
    await(store::available);
    RedisKeyLayout.write(client, List.of(message));
    redis.kill();

    List<Long> usedBytes = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      assertThatThrownBy(() -> RedisKeyLayout.write(client, batch))
          .isInstanceOf(RedisException.class);
      usedBytes.add(allocator.usedDirectMemory());
    }

    // The allocator keeps the memory of the first batches for reuse.
    assertThat(usedBytes.getLast() - usedBytes.get(3))
        .as("growth in %s", usedBytes)
        .isLessThan(4L * batch.size() * message.toJson().length());
  }

  @Test
  void usesDatabaseFromUrl() {
    redis.start();
    RedissonClient second = RedisClientFactory.create(RedisUrl.parse(redis.url() + "/2"));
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
  void documentedAclGrantsAllRequiredPermissions(@TempDir Path directory) throws Exception {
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
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    try (RedisServer aclServer = new RedisServer(settings, time)) {
      aclServer.start();
      try (RedisLiveStore aclStore =
          RedisLiveStore.at(
              "redis://failover:PASSWORD@127.0.0.1:" + port,
              monitoring,
              Thread.ofVirtual().factory(),
              time)) {
        aclStore.start();
        await(aclStore::available);
        aclStore.ensureSubscribed(messages::add, () -> {});
        await(() -> {
          aclStore.share(monitoring.view());
          return !messages.isEmpty();
        });
        aclStore.publishInventoryEdit();
        SharedCounters counters = aclStore.counters(time);
        assertThat(counters.add("jane", Duration.ofMinutes(1))).hasValue(1);
        assertThat(counters.addAll(Map.of("jane", 2), Duration.ofMinutes(1)))
            .isEqualTo(Map.of("jane", 3L));
        counters.reset("jane");
        assertThat(counters.add("jane", Duration.ofMinutes(1))).hasValue(1);
      }
    }
  }

  @Test
  void startsWithoutRedisAndRecoversAfterOutages() {
    store.share(monitoring.view());
    assertThat(store.available()).isFalse();

    redis.start();
    await(store::available);
    awaitSharing();

    redis.kill();
    await(() -> !store.available());
    redis.start();
    await(store::available);
    awaitSharing();
  }

  /** As in the seconds after a start, when every node is probed for the first time. */
  @Test
  void threadStarvationDoesNotMarkRedisUnavailable() {
    redis.start();
    AtomicBoolean busy = new AtomicBoolean();
    ManualTime clock = new ManualTime();
    ThreadFactory threads = task -> Thread.ofVirtual().unstarted(busy.get() ? () -> {} : task);
    try (RedisLiveStore testStore = RedisLiveStore.at(redis.url(), monitoring, threads, clock)) {
      BooleanSupplier availableLater =
          () -> {
            clock.pass(Duration.ofSeconds(2));
            return testStore.available();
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
    ThreadFactory threads = task -> Thread.ofVirtual().unstarted(busy.get() ? () -> {} : task);
    try (RedisLiveStore testStore = RedisLiveStore.at(redis.url(), monitoring, threads, clock)) {
      await(() -> {
        busy.set(false);
        testStore.ensureSubscribed(_ -> {}, () -> {});
        busy.set(true);
        clock.pass(Duration.ofSeconds(2));
        return testStore.available();
      });

      assertThat(client.getTopic(RedisKeyLayout.CHANGES_TOPIC).countSubscribers()).isOne();
    }
  }

  @Test
  void healthCheckReturnsQuicklyWithoutRedis() {
    long startNanos = time.nanoTime();
    for (int i = 0; i < 100; i++) {
      assertThat(store.available()).isFalse();
    }
    assertThat(Duration.ofNanos(time.nanoTime() - startNanos))
        .as("far less than one connect timeout per call")
        .isLessThan(Duration.ofSeconds(30));
  }

  @Test
  void sharingViewsNeverWaitsForRedis() {
    List<ClusterView> views = List.of(monitoring.view());
    long startNanos = time.nanoTime();
    for (int i = 0; i < 10_000; i++) {
      views.forEach(store::share);
    }
    assertThat(Duration.ofNanos(time.nanoTime() - startNanos)).isLessThan(Duration.ofSeconds(30));
  }

  private void awaitSharing() {
    await(() -> {
      store.share(monitoring.view());
      return storedView() != null;
    });
  }

  private @Nullable String storedView() {
    return client.<String>getBucket(monitoring.viewKey(), StringCodec.INSTANCE).get();
  }

  private void await(BooleanSupplier condition) {
    Eventually.holds("what the test asks for", TIMEOUT, condition::getAsBoolean);
  }

  /** A tunnel's first response takes three round trips, of 250 ms here. */
  @Test
  void groupClientWaitsForTunnelHandshakes() {
    redis.start();
    try (FaultProxy tunnel =
        FaultProxy.forClients(new HostPort("127.0.0.1", URI.create(redis.url()).getPort()), time)) {
      tunnel.latency(Duration.ofMillis(375));
      RedissonClient member =
          RedisClientFactory.createForGroup(
              RedisUrl.parse("redis://:s3cret@" + tunnel.address()), Optional.empty());
      try {
        assertThat(member.getAtomicLong("counter").incrementAndGet()).isEqualTo(1);
      } finally {
        member.shutdown();
      }
    }
  }
}
