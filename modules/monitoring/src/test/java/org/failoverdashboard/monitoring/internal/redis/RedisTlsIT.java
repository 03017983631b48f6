package org.failoverdashboard.monitoring.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.embedded.RedisSettings.Role;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;

/** Tests connections to a real Redis server that requires TLS and a password. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("monitoring")
class RedisTlsIT {
  private static final String PASSWORD = "s3cret";

  private Path directory;
  private CertificateAuthority authority;
  private CertificateAuthority otherAuthority;

  @BeforeAll
  void createAuthorities(@TempDir Path tempDir) {
    directory = tempDir;
    authority = CertificateAuthority.in(directory.resolve("authority"));
    otherAuthority = CertificateAuthority.in(directory.resolve("another"));
  }

  @Test
  void connectsOnlyWithTrustedCertificateAndCorrectPassword() {
    int port = PortAllocator.shared().next();
    try (RedisServer _ = start(authority.sign("right", "dns:localhost"), port)) {
      assertThat(writeAndRead(url(PASSWORD, port), authority)).isEqualTo("written");
      assertThatThrownBy(() -> writeAndRead(url("wrong", port), authority))
          .hasStackTraceContaining("WRONGPASS");
      assertThatThrownBy(() -> writeAndRead(url(PASSWORD, port), otherAuthority))
          .hasStackTraceContaining("PKIX path");
      assertThatThrownBy(
              () -> writeAndRead("redis://:" + PASSWORD + "@localhost:" + port, authority))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("FAILOVER_REDIS_URL does not use TLS");
    }
  }

  @Test
  void rejectsCertificateOfAnotherHost() {
    int port = PortAllocator.shared().next();
    try (RedisServer _ = start(authority.sign("other", "dns:redis.example.com"), port)) {
      assertThatThrownBy(() -> writeAndRead(url(PASSWORD, port), authority))
          .isInstanceOf(RedisException.class)
          .hasStackTraceContaining("localhost");
    }
  }

  @Test
  void reportsMissingCaFile() {
    assertThatThrownBy(() ->
            RedisClientFactory.create(
                RedisUrl.parse("rediss://localhost"), Optional.of(Path.of("/nowhere/ca.pem"))))
        .hasMessageContaining("FAILOVER_REDIS_CA_FILE /nowhere/ca.pem cannot be read");
  }

  private static String url(String password, int port) {
    return "rediss://:" + password + "@localhost:" + port;
  }

  private static String writeAndRead(String url, CertificateAuthority trustedCa) {
    RedissonClient client =
        RedisClientFactory.create(RedisUrl.parse(url), Optional.of(trustedCa.file()));
    try {
      client.<String>getBucket("tls").set("written");
      return client.<String>getBucket("tls").get();
    } finally {
      client.shutdown();
    }
  }

  /** Also opens a plaintext port for the startup check. */
  private RedisServer start(ServerCertificate certificate, int port) {
    RedisSettings settings =
        new RedisSettings(
            directory.resolve("redis-" + port),
            PortAllocator.shared().next(),
            PASSWORD,
            false,
            Role.SERVER,
            List.of(
                "tls-port " + port,
                "tls-cert-file " + certificate.certificates(),
                "tls-key-file " + certificate.key(),
                "tls-ca-cert-file " + authority.file(),
                "tls-auth-clients no"));
    RedisServer redis = new RedisServer(settings, new SystemTime());
    redis.start();
    return redis;
  }
}
