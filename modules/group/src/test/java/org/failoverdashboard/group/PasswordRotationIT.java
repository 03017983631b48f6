package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.database.SuperuserLogin;
import org.failoverdashboard.group.domain.Heartbeat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the members' rotation steps by hand, to lose a member between any two of them. */
@Tag("group")
class PasswordRotationIT {
  @AutoClose private final LocalGroup group = new LocalGroup();

  private record MergedSecrets(Path directory, Heartbeat.Installation installation)
      implements GroupMember.Instance {
    @Override
    public InstallationSecrets secrets() {
      return InstallationSecrets.in(directory);
    }

    @Override
    public void install(InstallationSecrets secrets) {
      InstallationSecrets.update(directory, it -> it.merge(secrets));
    }
  }

  @BeforeEach
  void createGroup() throws Exception {
    group.create("a");
    group.running.remove("a").close();
    start("a");
    group.awaitCommits();
    // The others join after a rotation.
    begin("a");
    finish(Set.of("a"));
    for (String name : List.of("b", "c")) {
      group.enrollment(name).join(group.invite("a"), LocalGroup.INSTALLATION);
      start(name);
    }
    group.awaitProtection();
  }

  @Test
  void completesAfterTheLossOfAMemberAtEachStep() throws Exception {
    String first = secrets("a").controlPassword();
    losesThePrimaryBeforeTheChange();
    losesThePrimaryBeforeTheOthersNoticeTheChange();
    electsWithAStandbyThatHasNotReplayedTheChange();

    assertThat(secrets("a").controlPassword())
        .isEqualTo(secrets("b").controlPassword())
        .isEqualTo(secrets("c").controlPassword());
    String url =
        "jdbc:postgresql://127.0.0.1:" + group.running.get("a").databasePort() + "/postgres";
    assertThatThrownBy(() -> DriverManager.getConnection(url, "postgres", first).close())
        .hasMessageContaining("password authentication failed");
    assertThat(group.log).noneMatch(it -> it.contains("password authentication failed"));
  }

  /** Release 0.2.0 stored no history, and logged the password. */
  @Test
  void replacesAPasswordWithoutAHistory() throws Exception {
    String logged = secrets("a").controlPassword();
    for (String name : group.running.keySet()) {
      Path file = group.files(name).dataDirectory().resolve("secrets.properties");
      Files.writeString(
          file, Files.readString(file).replaceFirst("control.password.history=.*", ""));
    }

    Eventually.holds(
        "a new password on every member",
        () -> {
          group.running.keySet().forEach(this::step);
          return group.running.keySet().stream()
              .noneMatch(it -> secrets(it).controlPassword().equals(logged));
        });
    group.awaitCommits();
  }

  /** Each member has begun a rotation of its own. */
  private void losesThePrimaryBeforeTheChange() throws Exception {
    group.running.keySet().forEach(this::begin);
    String lost = group.primary();
    group.kill(lost);
    group.awaitCommits();
    group.running.keySet().forEach(this::step);
    assertThat(group.running.keySet()).allMatch(it -> secrets(it).hasPendingPassword());
    start(lost);
    finish(group.running.keySet());
    group.awaitProtection();
  }

  private void losesThePrimaryBeforeTheOthersNoticeTheChange() throws Exception {
    String lost = group.primary();
    begin(lost);
    finish(Set.of(lost));
    replacePrimary(lost);
  }

  private void electsWithAStandbyThatHasNotReplayedTheChange() throws Exception {
    String lost = group.primary();
    String behind = group.standbys().getFirst();
    Path data = group.files(behind).postgres();
    int port = Integer.parseInt(Files.readAllLines(data.resolve("postmaster.pid")).get(3));
    String old = secrets(behind).controlPassword();
    SuperuserLogin login = new SuperuserLogin(PostgresSettings.of("control", data, port, old));
    Sql.execute(
        login.dataSource(port, "postgres", Eventually.TIMEOUT), "select pg_wal_replay_pause()");
    begin(behind);
    finish(Set.of(behind));
    assertThat(login.acceptedPassword(port)).isEqualTo(old);
    group.kill(behind);
    start(behind);
    replacePrimary(lost);
  }

  private void replacePrimary(String lost) throws Exception {
    group.kill(lost);
    Eventually.holds(
        "another primary",
        () -> !group.primary().equals(lost) && group.view().hasWritablePrimary());
    finish(group.running.keySet());
    group.awaitCommits();
    start(lost);
    finish(group.running.keySet());
    group.awaitProtection();
  }

  private void begin(String name) {
    InstallationSecrets.update(
        group.files(name).dataDirectory(), InstallationSecrets::withNextPassword);
  }

  private void finish(Set<String> names) {
    Eventually.holds(
        "the rotation on " + names,
        () -> {
          names.forEach(this::step);
          return names.stream().noneMatch(it -> secrets(it).hasPendingPassword());
        });
  }

  private void step(String name) {
    new PasswordRotation(group.files(name), group.running.get(name)).step();
  }

  private InstallationSecrets secrets(String name) {
    return InstallationSecrets.in(group.files(name).dataDirectory());
  }

  private void start(String name) throws IOException {
    GroupFiles files = group.files(name);
    group.running.put(
        name,
        new GroupMember(
            files,
            InstalledPostgres.newest(""),
            new MergedSecrets(files.dataDirectory(), LocalGroup.INSTALLATION),
            new SystemTime()));
    group.running.get(name).start();
  }
}
