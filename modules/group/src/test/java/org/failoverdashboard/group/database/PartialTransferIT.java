package org.failoverdashboard.group.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.Position;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("group")
class PartialTransferIT {
  private final Path directory = TempDirectories.passable("partial-transfer");
  private final InstallationSecrets secrets = InstallationSecrets.in(directory);
  private final PostgresSettings settings =
      MemberDatabase.settings(
          directory.resolve("group/postgres"), InstalledPostgres.newest(""), secrets);
  private final MemberDatabase database = new MemberDatabase(settings, new SystemTime());

  @AfterEach
  void stop() {
    database.kill();
    TempDirectories.delete(directory);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "262144, true", "262144, false"})
  void partialSegmentOfANewTimelineHidesNoCommit(int receivedBytes, boolean restarts)
      throws Exception {
    Files.createDirectories(directory.resolve("group"));
    MemberDatabase.create(settings, secrets, new SystemTime(), _ -> {});
    database.promote(1, database.detach(), List.of());
    DataSource server =
        database.login().dataSource(settings.port(), "postgres", Duration.ofSeconds(10));
    Sql.execute(server, "select pg_switch_wal()");
    Sql.execute(
        server, "create table confirmed as select repeat('x', 1000) from generate_series(1, 500)");
    database.kill();
    Position confirmed = database.detach();

    TimelineHistory history = new TimelineHistory(settings);
    database.attach(2);
    database.announce(
        new DatabaseStatus.Fork(
            3, "2\t0/%X\tno recovery target specified".formatted(confirmed.lsn())));
    byte[] partial = Files.readAllBytes(history.segment(2, confirmed.lsn()));
    Arrays.fill(partial, receivedBytes, partial.length, (byte) 0);
    settings.user().chown(Files.write(history.segment(3, confirmed.lsn()), partial));
    if (restarts) {
      database.kill();
    }

    Position report = database.detach();
    assertThat(report.lsn()).isEqualTo(confirmed.lsn());
    database.promote(3, report, List.of());
    assertThat(Sql.<Integer>one(server, "select count(*) from confirmed", row -> row.getInt(1)))
        .isEqualTo(500);
  }
}
