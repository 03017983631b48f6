package org.failoverdashboard.monitoring.internal.redis;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.BaseConfig;
import org.redisson.config.BaseMasterSlaveServersConfig;
import org.redisson.config.Config;
import org.redisson.config.ConstantDelay;
import org.redisson.config.ReadMode;
import org.redisson.config.SslVerificationMode;

/**
 * Creates the Redisson client. It connects lazily and reconnects after an outage, so that Failover
 * Dashboard starts and runs without Redis.
 *
 * <p>Values are strings: the default codec fails on Netty's threads inside an application server,
 * and would tie the stored state to Java classes.
 */
final class RedisClientFactory {
  private static final int CONNECT_TIMEOUT_MS = 1_000;
  private static final int COMMAND_TIMEOUT_MS = 500;

  /** The first command also waits for the TCP and TLS handshakes of the tunnel. */
  private static final int TUNNEL_COMMAND_TIMEOUT_MS = 1_500;

  private static final int MAX_RETRIES = 1;
  private static final int THREAD_COUNT = 2;
  private static final int POOL_SIZE = 4;

  private RedisClientFactory() {}

  static RedissonClient create(RedisUrl url) {
    return create(url, Optional.empty());
  }

  /**
   * Creates a client that verifies the certificate chain and host name when it uses TLS.
   *
   * @param caFile a PEM file of trusted CAs; empty for Java's trust store
   * @throws IllegalArgumentException if the file is unreadable or the URL does not use TLS
   */
  static RedissonClient create(RedisUrl url, Optional<Path> caFile) {
    return Redisson.create(configure(url, caFile));
  }

  /** Creates the client of a group member, whose own Redis is behind a tunnel. */
  static RedissonClient createForGroup(RedisUrl url, Optional<Path> caFile) {
    Config config = configure(url, caFile);
    if (config.isSingleConfig()) {
      // The first connect includes the logins of two connections.
      config
          .useSingleServer()
          .setTimeout(TUNNEL_COMMAND_TIMEOUT_MS)
          .setConnectTimeout(CONNECT_TIMEOUT_MS + 2 * TUNNEL_COMMAND_TIMEOUT_MS);
    }
    return Redisson.create(config);
  }

  private static Config configure(RedisUrl url, Optional<Path> caFile) {
    Config config = new Config();
    config.setSslVerificationMode(SslVerificationMode.STRICT);
    caFile.ifPresent(file -> config.setSslTrustManagerFactory(loadTrustManagers(url, file)));
    config.setLazyInitialization(true);
    config.setCodec(new HeapStringCodec());
    config.setThreads(THREAD_COUNT);
    config.setNettyThreads(THREAD_COUNT);
    if (url.user() != null) {
      config.setUsername(url.user());
    }
    if (url.password() != null) {
      config.setPassword(url.password());
    }
    switch (url.topology()) {
      case SINGLE -> configureSingleServer(config, url);
      case SENTINEL -> configureSentinel(config, url);
      case CLUSTER -> configureCluster(config, url);
    }
    return config;
  }

  private static void configureSingleServer(Config config, RedisUrl url) {
    withTimeouts(config.useSingleServer())
        .setAddress(url.addresses().getFirst())
        .setDatabase(url.database())
        .setConnectionMinimumIdleSize(1)
        .setConnectionPoolSize(POOL_SIZE)
        .setSubscriptionConnectionPoolSize(1);
  }

  private static void configureSentinel(Config config, RedisUrl url) {
    withMasterReads(config.useSentinelServers())
        .setMasterName(url.master())
        .setSentinelUsername(url.sentinelUser())
        .setSentinelPassword(url.sentinelPassword())
        .setCheckSentinelsList(false) // one that answers is enough to find the master
        .addSentinelAddress(url.addresses().toArray(String[]::new));
  }

  private static void configureCluster(Config config, RedisUrl url) {
    withMasterReads(config.useClusterServers())
        .addNodeAddress(url.addresses().toArray(String[]::new));
  }

  private static <T extends BaseMasterSlaveServersConfig<T>> T withMasterReads(T config) {
    return withTimeouts(config)
        .setReadMode(ReadMode.MASTER)
        .setMasterConnectionMinimumIdleSize(1)
        .setMasterConnectionPoolSize(POOL_SIZE);
  }

  private static <T extends BaseConfig<T>> T withTimeouts(T config) {
    return config
        .setConnectTimeout(CONNECT_TIMEOUT_MS)
        .setTimeout(COMMAND_TIMEOUT_MS)
        .setRetryAttempts(MAX_RETRIES)
        .setRetryDelay(new ConstantDelay(Duration.ofMillis(100)))
        .setReconnectionDelay(new ConstantDelay(Duration.ofMillis(500)));
  }

  private static TrustManagerFactory loadTrustManagers(RedisUrl url, Path caFile) {
    if (!url.tls()) {
      throw new IllegalArgumentException(
          "FAILOVER_REDIS_CA_FILE is set, but FAILOVER_REDIS_URL does not use TLS."
              + " Start the URL with rediss:// or end it with ?tls=true");
    }
    try {
      return TrustedCertificates.of(Optional.of(caFile));
    } catch (IOException readFailure) {
      throw new IllegalArgumentException(
          "FAILOVER_REDIS_CA_FILE " + caFile + " cannot be read: " + readFailure.getMessage(),
          readFailure);
    }
  }
}
