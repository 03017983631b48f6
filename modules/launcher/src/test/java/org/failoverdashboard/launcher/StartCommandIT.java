package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.AbstractThrowableAssert;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the control database checks at startup. */
@Tag("storage")
final class StartCommandIT {
  private static final Time TIME = new SystemTime();

  private Path directory = Path.of("");
  private ControlPostgres control;

  @BeforeEach
  void makeControlDatabase() throws Exception {
    directory = TempDirectories.passable("failover-start");
    control = new ControlPostgres(directory);
  }

  @AfterEach
  void cleanUp() throws Exception {
    control.close();
    BinaryCache.deleteTree(directory);
  }

  /** The release has no Liberty: who is not refused finds that it has ended. */
  private AbstractThrowableAssert<?, ?> assertStartRefused() throws Exception {
    Path release = directory.resolve("release/lib");
    Files.createDirectories(release.resolve("wlp"));
    Path applications = Files.createDirectories(release.resolve("usr/servers/failover/apps"));
    Files.writeString(applications.resolve("failover.war"), "");
    Map<String, String> variables =
        Map.of(
            "FAILOVER_DB_HOST", "127.0.0.1",
            "FAILOVER_DB_PORT", Integer.toString(control.server().port()),
            "FAILOVER_DB_NAME", "postgres",
            "FAILOVER_DB_USER", control.server().settings().superuser(),
            "FAILOVER_DB_PASSWORD", control.server().settings().password(),
            "FAILOVER_REDIS_URL", "redis://127.0.0.1",
            "FAILOVER_HTTP_PORT", Integer.toString(PortAllocator.shared().next()),
            "FAILOVER_HTTPS_PORT", Integer.toString(PortAllocator.shared().next()));
    CommandContext commandContext =
        new CommandContext(
            directory.resolve("release"), variables, TIME, new CliConsole(System.out, TIME));
    List<String> arguments = List.of("--data", directory.resolve("data").toString());
    return assertThatThrownBy(
            () -> TestEnvironment.run(StartCommand.class, arguments, commandContext))
        .isInstanceOf(LauncherException.class);
  }

  @Test
  void rejectsDataOfNewerRelease() throws Exception {
    StartCommand.rejectNewerSchema(control.dataSource(), "here");

    control.execute(
        """
        insert into flyway_schema_history
          (installed_rank, version, description, type, script, installed_by, execution_time, success)
        values (99999, '99999', 'later', 'SQL', 'V99999__later.sql', 'later', 1, true)\
        """);
    assertStartRefused()
        .hasMessageContainingAll("newer release", "127.0.0.1", "Start that release");
  }

  @Test
  void rejectsWrongSecretKey() throws Exception {
    UUID node = new UUID(0, 1);
    String otherKey = Base64.getEncoder().encodeToString(new byte[32]);
    byte[] ciphertext = SecretTools.cipher(otherKey, null).encrypt(node, "secret");
    control.execute(
        "insert into region values ('eu', 'Europe', 50, 8, 'eu')",
        "insert into cluster (id, name, policy) values ('%s', 'orders', '{}')".formatted(node),
        """
        insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name,
                          password_encrypted)
        values ('%1$s', '%1$s', 'orders-eu', 'eu', '192.0.2.1', 5432, 'ALLOWED', 'u', 'postgres',
                '\\x%2$s')\
        """
            .formatted(node, HexFormat.of().formatHex(ciphertext)));

    assertStartRefused().hasMessageContaining("None of the passwords");
  }
}
