package org.failoverdashboard.monitoring.internal.redis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.internal.redis.RedisProcesses.Names;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;

/** Tests state sharing with real Redis Sentinel and Redis Cluster deployments. */
@Timeout(120)
@Tag("monitoring")
class RedisTopologiesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  @TempDir private Path directory;
  private final Time time = new SystemTime();
  private final StubMonitoringService monitoring =
      new StubMonitoringService(ObservationScenario.healthy("eu", "us"));

  @Test
  void viewSharingSurvivesMasterFailureWithSeparateSentinelPassword() {
    try (RedisProcesses redis =
        RedisProcesses.behindSentinels(directory, time, Names.ADDRESSES, Optional.empty())) {
      redis.requireSentinelPassword("a&b");
      assertSharingSurvivesKill(
          redis.sentinelUrl() + "?sentinel_password=a%26b", Optional.empty(), redis::killMaster);
    }
  }

  @Test
  void viewSharingSurvivesMasterFailureInRedisCluster() {
    try (RedisProcesses redis =
        RedisProcesses.cluster(directory, time, Names.ADDRESSES, Optional.empty())) {
      assertSharingSurvivesKill(
          redis.clusterUrl(), Optional.empty(), () -> redis.killMasterOf(monitoring.viewKey()));
    }
  }

  /** Certificates that name what these servers call each other, and nothing else. */
  @ParameterizedTest
  @CsvSource({"ADDRESSES, ip:127.0.0.1", "HOSTS, dns:localhost"})
  void viewSharingWorksOverTlsWithSentinel(Names names, String subjectAltName) {
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    Optional<ServerCertificate> certificate = Optional.of(authority.sign("redis", subjectAltName));
    try (RedisProcesses redis =
        RedisProcesses.behindSentinels(directory, time, names, certificate)) {
      assertSharingSurvivesKill(
          redis.sentinelUrl(), Optional.of(authority.file()), redis::killMaster);
    }
  }

  @ParameterizedTest
  @CsvSource({"ADDRESSES, ip:127.0.0.1", "HOSTS, dns:localhost"})
  void viewSharingWorksOverTlsWithRedisCluster(Names names, String subjectAltName) {
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    Optional<ServerCertificate> certificate = Optional.of(authority.sign("redis", subjectAltName));
    try (RedisProcesses redis = RedisProcesses.cluster(directory, time, names, certificate)) {
      assertSharingSurvivesKill(
          redis.clusterUrl(),
          Optional.of(authority.file()),
          () -> redis.killMasterOf(monitoring.viewKey()));
    }
  }

  private void assertSharingSurvivesKill(String url, Optional<Path> caFile, Runnable killMaster) {
    RedissonClient reader = RedisClientFactory.create(RedisUrl.parse(url), caFile);
    AtomicInteger messageCount = new AtomicInteger();
    try (RedisLiveStore store =
        new RedisLiveStore(
            RedisClientFactory.create(RedisUrl.parse(url), caFile),
            monitoring,
            Thread.ofVirtual().factory(),
            time)) {
      store.start();
      store.ensureSubscribed(_ -> messageCount.incrementAndGet(), () -> {});
      awaitStoredAndPublished(store, reader, messageCount);

      killMaster.run();

      awaitStoredAndPublished(store, reader, messageCount);
      await("Redis is reported as available", store::available);
    } finally {
      reader.shutdown();
    }
  }

  /** Waits until a new view is both stored and published. */
  private void awaitStoredAndPublished(
      RedisLiveStore store, RedissonClient reader, AtomicInteger messageCount) {
    int before = messageCount.get();
    String startedAt = time.now().toString();
    await(
        "a newer view is stored and heard",
        () -> {
          store.share(monitoring.view());
          return storedTimestamp(reader).compareTo(startedAt) > 0 && messageCount.get() > before;
        });
  }

  /** When the stored view was written; empty when there is none, or Redis does not answer yet. */
  private String storedTimestamp(RedissonClient reader) {
    try {
      String json = reader.<String>getBucket(monitoring.viewKey(), StringCodec.INSTANCE).get();
      return json == null ? "" : json.replaceFirst(".*\"at\":\"([^\"]*)\".*", "$1");
    } catch (RuntimeException unavailable) {
      return "";
    }
  }

  private void await(String description, BooleanSupplier condition) {
    Eventually.holds(description, TIMEOUT, condition::getAsBoolean);
  }
}
