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
@Tag("slow")
class RedisTopologiesIT {
  private static final Duration LIMIT = Duration.ofSeconds(40);

  @TempDir private Path directory;
  private final Time time = new SystemTime();
  private final StubMonitoringService watched =
      new StubMonitoringService(ObservationScenario.healthy("eu", "us"));

  @Test
  void sentinelsWithTheirOwnPasswordSurviveMasterFailure() {
    try (RedisProcesses redis =
        RedisProcesses.behindSentinels(directory, time, Names.ADDRESSES, Optional.empty())) {
      redis.requireSentinelPassword("a&b");
      sharesAndGoesOn(
          redis.sentinelUrl() + "?sentinel_password=a%26b", Optional.empty(), redis::killMaster);
    }
  }

  @Test
  void clusterSharingSurvivesMasterFailure() {
    try (RedisProcesses redis =
        RedisProcesses.cluster(directory, time, Names.ADDRESSES, Optional.empty())) {
      sharesAndGoesOn(
          redis.clusterUrl(), Optional.empty(), () -> redis.killMasterOf(watched.key()));
    }
  }

  /** Certificates that name what these servers call each other, and nothing else. */
  @ParameterizedTest
  @CsvSource({"ADDRESSES, ip:127.0.0.1", "HOSTS, dns:localhost"})
  void sentinelSharingWorksOverTls(Names names, String named) {
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    Optional<ServerCertificate> shown = Optional.of(authority.sign("redis", named));
    try (RedisProcesses redis = RedisProcesses.behindSentinels(directory, time, names, shown)) {
      sharesAndGoesOn(redis.sentinelUrl(), Optional.of(authority.file()), redis::killMaster);
    }
  }

  @ParameterizedTest
  @CsvSource({"ADDRESSES, ip:127.0.0.1", "HOSTS, dns:localhost"})
  @Tag("long")
  void clusterSharingWorksOverTls(Names names, String named) {
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    Optional<ServerCertificate> shown = Optional.of(authority.sign("redis", named));
    try (RedisProcesses redis = RedisProcesses.cluster(directory, time, names, shown)) {
      sharesAndGoesOn(
          redis.clusterUrl(),
          Optional.of(authority.file()),
          () -> redis.killMasterOf(watched.key()));
    }
  }

  private void sharesAndGoesOn(String url, Optional<Path> authorities, Runnable kill) {
    RedissonClient reader = RedisClientFactory.of(RedisUrl.parse(url), authorities);
    AtomicInteger heard = new AtomicInteger();
    try (RedisLiveStore store =
        RedisLiveStore.at(url, authorities, watched, Thread.ofVirtual().factory(), time)) {
      store.start();
      store.ensureSubscribed(_ -> heard.incrementAndGet(), () -> {});
      sharedAndHeard(store, reader, heard);

      kill.run();

      sharedAndHeard(store, reader, heard);
      await("Redis is reported as available", store::available);
    } finally {
      reader.shutdown();
    }
  }

  /** Waits until a new view is both stored and published. */
  private void sharedAndHeard(RedisLiveStore store, RedissonClient reader, AtomicInteger heard) {
    int before = heard.get();
    String mark = time.now().toString();
    await(
        "a newer view is stored and heard",
        () -> {
          store.share(watched.view());
          return stored(reader).compareTo(mark) > 0 && heard.get() > before;
        });
  }

  /** When the stored view was written; empty when there is none, or Redis does not answer yet. */
  private String stored(RedissonClient reader) {
    try {
      String json = reader.<String>getBucket(watched.key(), StringCodec.INSTANCE).get();
      return json == null ? "" : json.replaceFirst(".*\"at\":\"([^\"]*)\".*", "$1");
    } catch (RuntimeException notYet) {
      return "";
    }
  }

  private void await(String what, BooleanSupplier condition) {
    Eventually.holds(what, LIMIT, condition::getAsBoolean);
  }
}
