package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.MutedReload;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the checks of data and logins with the role of roles.sql, and without host access. */
@Tag("switchover")
@Tag("fault")
class SwitchoverChecksIT {

  @TempDir private Path directory;

  private FaultLab start() throws SQLException {
    return FaultLab.plan()
        .instances("one")
        .postgresHome(PostgresInstallations.ofDistribution())
        .start(directory);
  }

  @Test
  void switchoverNeedsOverrideForRowThatWasJustInserted() throws Exception {
    try (FaultLab lab = start()) {
      LabNode primary = lab.primary();
      lab.execute(primary, "create unlogged table baskets (id int)");
      assertThat(lab.firstInstance().dryRun(Operation.Kind.SWITCHOVER).outcome())
          .isEqualTo(DecisionOutcome.SWITCH_OVER);
      lab.execute(primary, "insert into baskets values (1)");

      Operation refused = switchOver(lab);

      assertThat(refused.state()).isEqualTo(Operation.State.REFUSED);
      assertThat(refused.outcome()).contains("public.baskets in database postgres");
      assertThat(switchOver(lab, "unlogged-tables").state()).isEqualTo(Operation.State.COMPLETED);
      assertNoPasswordLogged(lab);
    }
  }

  @Test
  void failoverNamesEmptiedTables() throws Exception {
    try (FaultLab lab = start()) {
      LabNode primary = lab.primary();
      lab.execute(primary, "create unlogged table baskets as select 1");
      awaitReadiness(lab, it -> checks(it).contains("unlogged-tables"));

      primary.server().killHost();
      lab.awaitFailoverFrom(primary);

      lab.awaitWrite();
      assertThat(lab.emittedEvents("incident.confirmed"))
          .anyMatch(it -> it.reason().contains("public.baskets in database postgres"));
      assertNoPasswordLogged(lab);
    }
  }

  @Test
  void readinessNeedsWorkingLoginsAndInterruptsNoStream() throws Exception {
    try (FaultLab lab = start()) {
      LabNode standby = lab.standbys().getFirst();
      Path file = standby.server().dataDirectory().resolve("passwords");
      String password = lab.cluster.dashboardRole().password();
      Files.writeString(
          file, "*:%d:*:*:%s%n".formatted(lab.primary().replicationAddress().port(), password));
      Files.setOwner(file, Files.getOwner(file.getParent()));
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      String conninfo =
          ConnectionString.parse(FaultLab.queryText(standby, "show primary_conninfo"))
              .withPasswordFile(file.toString())
              .format();
      lab.execute(
          standby, AlterSystem.statement("primary_conninfo", conninfo), AlterSystem.RELOAD_SQL);
      awaitReadiness(lab, it -> checks(it).contains("standbys-cannot-follow") && !it.ready());
      String sendersSql = "select array_agg(pid order by pid) from pg_stat_replication";
      String senders = FaultLab.queryText(lab.primary(), sendersSql);

      Files.writeString(file, "*:*:replication:*:" + password + "\n");
      awaitReadiness(lab, Readiness::ready);

      assertThat(FaultLab.queryText(lab.primary(), sendersSql)).isEqualTo(senders);
      lab.execute(lab.primary(), "drop function failover_act.test_login");
      awaitReadiness(lab, it -> checks(it).contains("login-untested") && !it.ready());
      lab.cluster.grantSuperuser();
      awaitReadiness(lab, Readiness::ready);
    }
  }

  @Test
  void logIsTurnedOnAgainAfterInterruptedRepoint() throws Exception {
    try (FaultLab lab = start()) {
      LabNode standby = lab.standbys().getFirst();
      lab.execute(
          standby,
          AlterSystem.statement("log_min_messages", MutedReload.MUTED_LEVEL),
          AlterSystem.RELOAD_SQL);
      String levelSql = "select count(*) from pg_file_settings where name = 'log_min_messages'";

      awaitReadiness(lab, _ -> FaultLab.queryText(standby, levelSql).equals("0"));
    }
  }

  private static void assertNoPasswordLogged(FaultLab lab) throws IOException {
    for (LabNode node : lab.cluster.nodes()) {
      assertThat(Files.readString(node.server().settings().log()))
          .doesNotContain(lab.cluster.dashboardRole().password());
    }
  }

  private static List<String> checks(Readiness readiness) {
    return readiness.findings().stream().map(Finding::check).toList();
  }

  private static void awaitReadiness(FaultLab lab, Predicate<Readiness> condition)
      throws InterruptedException {
    ClusterId cluster = lab.firstInstance().cluster(FaultLab.CLUSTER).id();
    ReadinessService service = lab.firstInstance().readinessService();
    Eventually.holds(
        () -> "other findings than " + service.latest(cluster),
        Duration.ofSeconds(30),
        () -> service.now(cluster).filter(condition).isPresent());
  }

  private static Operation switchOver(FaultLab lab, String... overrides) {
    return lab.awaitEnd(lab.firstInstance().submit(Operation.Kind.SWITCHOVER, null, overrides));
  }
}
