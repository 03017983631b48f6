package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.SettingComparison;
import org.failoverdashboard.core.api.SettingDifference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingComparatorTest {
  private final Answers servers = new Answers(TestCluster.healthy());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shared_preload_libraries | a, pg_cron | a          | settings-differ
          shared_preload_libraries | a, pg_cron | pg_cron, a |
          shared_preload_libraries | ''         | pg_cron    |
          output_plugin_libraries  | a, wal2json | a         | settings-differ
          output_plugin_libraries  | a          | a, wal2json |
          cron.database_name       | shop       | postgres   | settings-differ
          cron.max_running_jobs    | 5          | 10         |
          pg_stat_statements.track | all        | top        |
          statement_timeout        | 0          | 5s         | settings-differ
          ssl                      | on         | off        | settings-differ
          ssl                      | off        | on         |
          work_mem                 | 4MB        | 8MB        |
          archive_command          | old        | ''         |
          max_connections          | 100        | 90         | limits-below-primary
          max_replication_slots    | 10         | 9          | settings-differ
          wal_level                | logical    | replica    | less-kept-after
          fsync                    | on         | off        | no-fsync
          """)
  void onlyHarmfulDifferenceIsAFinding(
      String name, String onPrimary, String onStandby, @Nullable String check) {
    servers
        .set("alpha", name, onPrimary)
        .set("beta", name, onStandby)
        .set("gamma", name, onPrimary);

    assertThat(comparison().differences())
        .extracting(SettingDifference::check)
        .containsExactly(check);
    assertThat(servers.findings()).isEqualTo(check == null ? List.of() : List.of(check + " beta"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shared_buffers           | integer | 8kB | 16384               | 128MB
          statement_timeout        | integer | ms  | 60 s                | 1min
          statement_timeout        | integer | ms  | 0s                  | 0
          work_mem                 | integer | kB  | 1.5GB               | 1536MB
          wal_buffers              | integer | 8kB | -1                  | -1
          jit_above_cost           | real    | ''  | 1e+06               | 1000000
          jit                      | bool    | ''  | True                | on
          timezone                 | string  | ''  | Etc/UTC             | UTC
          datestyle                | string  | ''  | iso,mdy             | ISO, MDY
          lc_time                  | string  | ''  | en_US.utf8          | en_US.UTF-8
          shared_preload_libraries | string  | ''  | "$libdir/a.so",b    | a, b
          archive_command          | string  | ''  | KEY=secret push     | (hidden)
          app.pin                  | ''      | ''  | 1234                | (hidden)
          worker.dbname            | string  | ''  | shop                | shop
          worker.dbname            | string  | ''  | host=a password=b   | (hidden)
          """)
  void valueIsShownInCanonicalFormOrHidden(
      String name, String type, String unit, String text, String shown) {
    assertThat(SettingValue.display(SettingValue.parse(name, type, unit, text, "").value()))
        .isEqualTo(shown);
  }

  @Test
  void standbyThatIsNeverPromotedMayDiffer() {
    servers.set("beta", "timezone", "Asia/Tokyo").cluster.neverPromote("beta");
    assertThat(comparison().differences()).hasSize(1);
    assertThat(servers.findings("settings-differ")).isEmpty();
  }

  @Test
  void extensionThatOnlyTheStandbyLoadsIsHarmless() {
    servers
        .set("beta", "shared_preload_libraries", "pg_cron")
        .set("beta", "cron.database_name", "shop");
    assertThat(servers.findings()).isEmpty();
  }

  @Test
  void replicaLevelIsHarmlessWhereSlotsRaiseIt() {
    servers.set("alpha", "wal_level", "logical").set("beta", "effective_wal_level", "logical");
    assertThat(servers.findings()).containsExactly("less-kept-after gamma");
  }

  @Test
  void unreachableStandbyIsNotReportedAsCompared() {
    servers.refusesConnection("beta", "08001");
    assertThat(comparison().compared()).containsExactly("gamma");
  }

  private SettingComparison comparison() {
    return SettingComparator.compare(servers.cluster.cluster(), servers.ownership().servers())
        .orElseThrow();
  }
}
