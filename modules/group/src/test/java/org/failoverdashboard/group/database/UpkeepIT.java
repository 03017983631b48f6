package org.failoverdashboard.group.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("group")
class UpkeepIT {
  private static final long GIGABYTE = 1L << 30;

  private final Path directory = TempDirectories.passable("upkeep");
  private final InstalledPostgres installed = InstalledPostgres.newest("");
  private final InstallationSecrets secrets = InstallationSecrets.in(directory);
  private final PostgresSettings settings =
      MemberDatabase.settings(directory.resolve("group/postgres"), installed, secrets);
  private final MemberDatabase database = new MemberDatabase(settings, new SystemTime());

  @AfterEach
  void stop() {
    database.kill();
    TempDirectories.delete(directory);
  }

  @Test
  void reportsProgramsThatWereUpdatedOrRemoved() throws Exception {
    Files.createDirectories(directory.resolve("group"));
    MemberDatabase.create(settings, secrets, new SystemTime(), _ -> {});
    database.detach();
    Path bin = Files.createDirectories(directory.resolve("bin"));
    for (String program : List.of("postgres", "initdb", "pg_basebackup", "pg_rewind")) {
      Files.createSymbolicLink(
          bin.resolve(program), installed.home().resolve("bin").resolve(program));
    }
    Upkeep upkeep =
        new Upkeep("a", settings, new InstalledPostgres(directory, installed.version()), standby());
    upkeep.run();
    assertThat(upkeep.warnings()).noneMatch(it -> it.contains("is installed"));

    Files.delete(bin.resolve("postgres"));
    upkeep.run();
    assertThat(upkeep.problem().orElse("")).contains("are missing or fail on a");

    // The temporary directory may not allow programs to run.
    Path updated =
        Files.writeString(
            Path.of("target/updated-postgres").toAbsolutePath(),
            "#!/bin/sh\necho 'postgres (PostgreSQL) %d.99'\n".formatted(installed.version()));
    assertThat(updated.toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(bin.resolve("postgres"), updated);
    upkeep.run();
    assertThat(upkeep.problem()).isEmpty();
    assertThat(upkeep.warnings())
        .anyMatch(it -> it.contains(".99 is installed. Restart that member."));
  }

  @ParameterizedTest
  @CsvSource({"0, 100, 256", "6, 100, 6144", "6, 8, 2048"})
  void keepsWalUpToTheDatabaseSizeOrAQuarterOfTheSpace(long size, long space, long megabytes) {
    assertThat(Upkeep.walMegabytesForAbsentMember(size * GIGABYTE, space * GIGABYTE))
        .isEqualTo(megabytes);
  }

  private MemberState standby() {
    Member member =
        new Member("m" + "a".repeat(16), "a", "a", new HostPort("127.0.0.1", 1), List.of());
    MemberState shared =
        new MemberState(
            member.id(),
            GroupState.first(new UUID(0, 1), installed.version(), member),
            _ -> {},
            () ->
                new MemberState.Details(
                    false,
                    List.of(),
                    List.of(),
                    new Heartbeat.Installation("1", Map.of()),
                    null,
                    null),
            new SystemTime());
    shared.publish(DatabaseStatus.of(1, Role.STANDBY));
    return shared;
  }
}
