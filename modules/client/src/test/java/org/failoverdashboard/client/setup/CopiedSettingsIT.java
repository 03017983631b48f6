package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the part of setup that copies settings, as root, between two real servers on this host. */
@Timeout(120)
@Tag("setup")
final class CopiedSettingsIT {
  private static final Path BIN = PostgresInstallations.ofDistribution().resolve("bin");
  private final int primaryPort = PortAllocator.shared().next();
  private final int standbyPort = PortAllocator.shared().next();
  @TempDir private Path directory;

  @BeforeEach
  void start() throws Exception {
    run("chown postgres .");
    asPostgres(
        """
        initdb -N primary && cp -a primary standby && mkdir archive
        echo 'port = %d' >>primary/postgresql.conf
        echo 'port = %d' >>standby/postgresql.conf
        echo "work_mem = '1MB'" >>standby/postgresql.auto.conf
        echo "wal_keep_size = '2147483648B'" >>primary/postgresql.auto.conf
        cat >>primary/postgresql.conf <<END
        cluster_name = 'first'
        work_mem = 12MB
        timezone = 'Asia/Tokyo'
        search_path = 'shop, public'
        archive_mode = on
        archive_command = 'KEY=/s3cret cp %%p $PWD/archive/%%f'
        shared_preload_libraries = 'pg_stat_statements, auto_explain'
        pg_stat_statements.track = all
        END
        pg_ctl -D primary -l primary.log start && pg_ctl -D standby -l standby.log start
        """
            .formatted(primaryPort, standbyPort));
  }

  @AfterEach
  void stop() throws Exception {
    asPostgres("for node in primary standby; do pg_ctl -D $node -m immediate stop || true; done");
  }

  @Test
  void standbyStartsWithThePrimarysServerWideSettings() throws Exception {
    Files.writeString(
        directory.resolve("primary/postgresql.conf"),
        "app.token = 's3cret''\\\\ $(id)'\n",
        StandardOpenOption.APPEND);
    query(primaryPort, "alter role postgres set work_mem = 999");
    String report = inspectPrimary();

    assertThat(copy(report, "")).contains("change:").doesNotContain("warning:", "s3cret");
    assertThat(copy(report, "")).isEmpty();

    assertThat(
            restartAndShow(
                "work_mem",
                "timezone",
                "search_path",
                "archive_mode",
                "pg_stat_statements.track",
                "app.token",
                "cluster_name",
                "wal_keep_size"))
        .isEqualTo("12MB|Asia/Tokyo|shop, public|on|all|s3cret'\\ $(id)||0");
    assertThat(query(standbyPort, "show archive_command"))
        .isEqualTo(query(primaryPort, "show archive_command"));
    assertThat(directory.resolve("standby/postgresql.conf")).content().doesNotContain("s3cret");
  }

  @Test
  void planNamesWhatTheHostLacksAndTheServerStillStarts() throws Exception {
    String report =
        inspectPrimary()
                .replaceFirst("(memory_kilobytes\t)\\d+", "$1" + (1L << 40))
                .replaceFirst("(shared_buffers\tf\t).*", "$14TB")
                .replaceFirst("(lc_time\tf\t).*", "$1xx_XX")
            + "\nparameter\thuge_pages\tf\ton\nparameter\tapp.lines\tf\ta\\nb";
    String before = run("rmdir archive; cat standby/*.conf");

    assertThatThrownBy(() -> copy(report.replace("auto_explain", "absent"), ""))
        .hasMessageContaining("this host lacks: absent (shared_preload_libraries)");
    assertThat(copy(report, "--dry-run"))
        .contains(
            "Reduced in proportion: shared_buffers",
            "lc_time is not copied",
            "app.lines is not copied",
            "/archive, which this host lacks")
        .doesNotContain("s3cret");
    assertThat(run("cat standby/*.conf")).isEqualTo(before);

    copy(report, "");
    query(standbyPort, "alter system set jit = off");
    assertThat(restartAndShow("huge_pages", "work_mem", "archive_mode")).isEqualTo("try|4MB|on");

    run("rm standby/postgresql.conf");
    assertThatThrownBy(() -> copy(report, "--dry-run"))
        .hasMessageContaining("lc_time, shared_buffers, work_mem would not work");
  }

  @Test
  void onlyASuperuserNamedPatroniIsAManager() throws Exception {
    query(primaryPort, "create role app login");
    for (String user : List.of("app", "postgres")) {
      try (Connection session =
          DriverManager.getConnection(
              "jdbc:postgresql://127.0.0.1:" + primaryPort + "/postgres", user, "")) {
        session.setClientInfo("ApplicationName", "Patroni");
        assertThat(new HostReport(inspectPrimary()).values("manager"))
            .hasSize(user.equals("app") ? 0 : 1);
      }
    }
  }

  private String inspectPrimary() throws Exception {
    return run(
        new ShellScript()
            .set("PORT", primaryPort)
            .set("MONITORING_USER", "failover")
            .render("inspect.sh"));
  }

  /** The rest of the script would change this host's SSH keys and sudo rules. */
  private String copy(String report, String option) throws Exception {
    String script =
        HostConfiguration.withPrimarySettings(
                new ShellScript().set("PORT", standbyPort), new HostReport(report))
            .render("configure.sh");
    return run(
        script.substring(0, script.lastIndexOf("main \"$@\""))
            + "read_arguments "
            + option
            + "; copy_parameters; }");
  }

  private String restartAndShow(String... names) throws Exception {
    asPostgres("pg_ctl -D standby -l standby.log -o '-h 127.0.0.1' restart");
    return query(
        standbyPort,
        "select current_setting('" + String.join("'), current_setting('", names) + "')");
  }

  private String query(int port, String sql) throws Exception {
    return asPostgres("psql -XAt -p " + port + " -c \"" + sql + "\"");
  }

  private String asPostgres(String script) throws Exception {
    return run(
        new ShellScript().set("script", script).assignments()
            + "; PATH="
            + BIN
            + ":$PATH setpriv --reuid postgres --regid postgres --init-groups bash -ec \"$script\"");
  }

  private String run(String script) throws Exception {
    Path file = Files.writeString(directory.resolve("script.sh"), script);
    Process process =
        new ProcessBuilder("bash", file.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException(output);
    }
    return output;
  }
}
