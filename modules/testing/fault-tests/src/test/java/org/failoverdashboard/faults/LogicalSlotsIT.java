package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.SynchronizedStandbySlots;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Switches over under load, with pg_recvlogical consumers and only the privileges of roles.sql. */
@Timeout(300)
@Tag("switchover")
@Tag("fault")
class LogicalSlotsIT {
  private static final String CREATE_CDC_SLOT_SQL =
      "select pg_create_logical_replication_slot('cdc', 'test_decoding')";

  private static final String CREATE_FAILOVER_SLOT_SQL =
      "select pg_create_logical_replication_slot('cdc', 'test_decoding', failover => true)";

  @TempDir Path directory;

  @Test
  @Tag("smoke")
  void consumerMissesNoChangeInASwitchover() throws Exception {
    try (FaultLab lab =
            plan(CREATE_CDC_SLOT_SQL)
                .parameters(Map.of("wal_level", "logical", "hot_standby_feedback", "on"))
                .start(directory);
        SlotConsumer consumer = new SlotConsumer(lab, "cdc")) {
      switchOver(lab, Kind.SWITCHOVER);
      consumer.assertComplete();
    }
  }

  @Test
  void consumerMissesNoChangeInADrillOnVersion16() throws Exception {
    Path postgresHome = PostgresInstallations.ofVersion(16);
    try (FaultLab lab = plan(CREATE_CDC_SLOT_SQL).postgresHome(postgresHome).start(directory);
        SlotConsumer consumer = new SlotConsumer(lab, "cdc")) {
      LabNode first = lab.primary();
      assertThat(sqlClient(lab, first).text("show server_version")).startsWith("16.");
      switchOver(lab, Kind.DRILL);
      rejoinAndAwaitSwitchback(lab, first);
      consumer.assertComplete();
    }
  }

  /** The failover slot is synchronized to the target, and copied for the switch back. */
  @Test
  void consumersMissNoChangeInADrillOnVersion18() throws Exception {
    try (FaultLab lab =
            plan(
                    CREATE_CDC_SLOT_SQL,
                    "select pg_create_logical_replication_slot('native', 'test_decoding', failover => true)")
                .start(directory);
        SlotConsumer plainConsumer = new SlotConsumer(lab, "cdc");
        SlotConsumer failoverConsumer = new SlotConsumer(lab, "native")) {
      LabNode first = lab.primary();
      LabNode second = lab.standbys().getFirst();
      assertThat(sqlClient(lab, first).text("show server_version")).startsWith("18.");
      lab.updateNode(lab.standbys().getLast(), "promotion", "NEVER");
      sqlClient(lab, first).execute("select pg_create_physical_replication_slot('second', true)");
      lab.execute(
          second,
          "alter system set primary_slot_name = 'second'",
          "alter system set primary_conninfo = '"
              + FaultLab.queryText(second, "show primary_conninfo")
              + " dbname=postgres'",
          "select pg_reload_conf()");
      await(
          lab,
          "the slot is synchronized",
          () -> {
            sqlClient(lab, first).execute("select pg_log_standby_snapshot()");
            return slots(lab, second, "synced and not temporary").contains("native");
          });

      switchOver(lab, Kind.DRILL);
      rejoinAndAwaitSwitchback(lab, first);

      plainConsumer.assertComplete();
      failoverConsumer.assertComplete();
      await(
          lab,
          "the failover option is kept",
          () -> slots(lab, first, "failover").equals(List.of("native")));
    }
  }

  /** Without a consumer, the slot never reaches the start of its copies. */
  @Test
  void switchoverThatLosesASlotNeedsOverrideAndLeavesNoSlotCopy() throws Exception {
    try (FaultLab lab =
        plan(CREATE_CDC_SLOT_SQL, CREATE_CDC_SLOT_SQL.replace("cdc", "dropped")).start(directory)) {
      LabNode first = lab.primary();
      List<LabNode> standbys = lab.standbys();
      awaitSlotCount(lab, standbys, 2);
      sqlClient(lab, first).execute("select pg_drop_replication_slot('dropped')");
      awaitSlotCount(lab, standbys, 1);
      await(
          lab,
          "the cause is reported",
          () -> dryRun(lab).reason().contains("cdc (its consumer has not reached"));

      Operation refusedOperation = run(lab, Kind.SWITCHOVER);
      assertThat(refusedOperation.state()).isEqualTo(State.REFUSED);
      assertThat(refusedOperation.rule()).isEqualTo(SwitchoverChecks.LOGICAL_SLOT_LOSS.id());

      assertThat(run(lab, Kind.SWITCHOVER, SwitchoverChecks.LOGICAL_SLOT_LOSS.id()).state())
          .isEqualTo(State.COMPLETED);
      awaitSlotCount(lab, standbys, 0);
      assertThat(slots(lab, first, "true"))
          .as("the consumer can still read the former primary")
          .containsExactly("cdc");
    }
  }

  @Test
  void copiesAdvanceDuringAPause() throws Exception {
    try (FaultLab lab = plan(CREATE_CDC_SLOT_SQL).start(directory)) {
      awaitSlotCount(lab, lab.standbys(), 1);
      lab.setClusterPaused(true);
      lab.awaitWrite();

      String position =
          sqlClient(lab, lab.primary())
              .text(
                  "select end_lsn from pg_replication_slot_advance('cdc', pg_current_wal_flush_lsn())");

      await(
          lab,
          "the copy advances",
          () ->
              !slots(lab, lab.standbys().getFirst(), "confirmed_flush_lsn = '" + position + "'")
                  .isEmpty());
    }
  }

  @Test
  void rollbackKeepsOriginalSlotAndDropsActivatedCopy() throws Exception {
    try (FaultLab lab =
            plan(CREATE_CDC_SLOT_SQL)
                .hooks(Map.of("FAILOVER_BEFORE_PROMOTION_COMMAND", "/bin/false"))
                .start(directory);
        SlotConsumer consumer = new SlotConsumer(lab, "cdc")) {
      awaitReady(lab);
      assertThat(run(lab, Kind.SWITCHOVER).state()).isEqualTo(State.ABANDONED);

      lab.awaitEvent("node.slot_dropped", it -> it.reason().contains("was not completed"));
      awaitSlotCount(lab, lab.standbys(), 1);
      consumer.assertComplete();
    }
  }

  @Test
  void suggestedStatementReleasesAConsumerThatWaitsForTheFailedPrimary() throws Exception {
    try (FaultLab lab = plan().start(directory)) {
      for (LabNode standby : lab.standbys()) {
        lab.execute(
            standby,
            "select pg_create_physical_replication_slot('former', true)",
            "alter system set synchronized_standby_slots = 'former'",
            "select pg_reload_conf()");
      }
      LabNode formerPrimary = lab.primary();
      formerPrimary.server().killHost();
      LabNode promoted = lab.awaitFailoverFrom(formerPrimary);
      lab.awaitWrite();
      SqlClient appClient = SqlClient.on(promoted.server(), "app");
      appClient.execute(CREATE_FAILOVER_SLOT_SQL);

      try (SlotConsumer consumer = new SlotConsumer(lab, "cdc")) {
        awaitBlockedConsumers(lab, "former (inactive)");
        appClient.execute("alter system set idle_replication_slot_timeout = 2");
        await(lab, "the consumer connects", () -> !slots(lab, promoted, "active").isEmpty());
        appClient.execute("select pg_reload_conf()");
        await(
            lab,
            "the slot expires",
            () -> {
              appClient.execute("checkpoint");
              return appClient.holds(
                  "select invalidation_reason is not null from pg_replication_slots where slot_name = 'former'");
            });
        awaitBlockedConsumers(lab, "former (invalidated)");
        appClient.execute("select pg_drop_replication_slot('former')");
        Finding finding = awaitBlockedConsumers(lab, "former (missing)");
        assertThat(consumer.receivedIds()).isEmpty();

        Objects.requireNonNull(finding.statement()).lines().forEach(appClient::execute);

        await(lab, "the consumer continues", () -> !consumer.receivedIds().isEmpty());
      }
    }
  }

  @Test
  void consumerOutlastsALostStandbyAndAFailover() throws Exception {
    // The primary comes last, because libpq tries no host after a proxy that closes the connection.
    try (FaultLab lab = plan(CREATE_FAILOVER_SLOT_SQL).start(directory);
        SlotConsumer consumer = new SlotConsumer(lab, "cdc", lab.cluster.nodes().reversed())) {
      LabNode first = lab.primary();
      LabNode second = lab.standbys().getFirst();
      LabNode third = lab.standbys().getLast();
      String both = SynchronizedStandbySlots.format(List.of(slotOf(second), slotOf(third)));
      synchronizeSlots(lab, second, third);
      awaitList(lab, first, both);
      awaitList(lab, second, "failover_dashboard_promotion_check ");

      third.server().killHost();
      awaitList(lab, first, slotOf(second) + " ");
      consumer.assertComplete();

      third.server().start();
      awaitList(lab, first, both);
      await(
          lab,
          "both standbys are protected",
          () ->
              lab.controlDatabase
                  .queryText("select cardinality(standbys) from consumer_protection")
                  .equals("2"));
      first.server().killHost();
      lab.awaitFailoverFrom(first);
      consumer.assertComplete();
    }
  }

  @Test
  void failoverWithoutTheGrantDropsSynchronizedSlots() throws Exception {
    try (FaultLab lab = plan().start(directory)) {
      LabNode first = lab.primary();
      SqlClient.on(first.server(), "app")
          .execute(
              "revoke all on parameter synchronized_standby_slots from failover_act",
              CREATE_FAILOVER_SLOT_SQL);
      try (SlotConsumer _ = new SlotConsumer(lab, "cdc")) {
        synchronizeSlots(lab, lab.standbys().toArray(LabNode[]::new));

        first.server().killHost();
        LabNode promoted = lab.awaitFailoverFrom(first);

        lab.awaitEvent("node.slot_dropped", it -> it.reason().contains("could skip commits"));
        assertThat(slots(lab, promoted, "true")).doesNotContain("cdc");
      }
    }
  }

  private static void synchronizeSlots(FaultLab lab, LabNode... standbys) {
    for (LabNode standby : standbys) {
      sqlClient(lab, lab.primary())
          .execute("select pg_create_physical_replication_slot('" + slotOf(standby) + "', true)");
      lab.execute(
          standby,
          "alter system set primary_slot_name = '" + slotOf(standby) + "'",
          "alter system set hot_standby_feedback = on",
          "alter system set sync_replication_slots = on",
          "alter system set primary_conninfo = '"
              + FaultLab.queryText(standby, "show primary_conninfo")
              + " dbname=postgres'",
          "select pg_reload_conf()");
    }
    // Slot maintenance stores these names only every 30 s.
    for (LabNode standby : standbys) {
      lab.controlDatabase.execute(
          "insert into node_slot select id, '%s' from node where name = '%s' on conflict do nothing"
              .formatted(slotOf(standby), standby.name()));
    }
    await(
        lab,
        "the slot is synchronized",
        () -> {
          dryRun(lab); // Refreshes the readiness checks sooner than their schedule.
          sqlClient(lab, lab.primary()).execute("select pg_log_standby_snapshot()");
          return Stream.of(standbys)
                  .allMatch(it -> slots(lab, it, "synced and not temporary").contains("cdc"))
              && !lab.controlDatabase
                  .queryTexts("select cluster_id from consumer_protection")
                  .isEmpty();
        });
  }

  private static String slotOf(LabNode node) {
    return node.name().replace('-', '_');
  }

  private static void awaitList(FaultLab lab, LabNode node, String value) {
    await(
        lab,
        node.name() + " lists " + value,
        () -> sqlClient(lab, node).text("show synchronized_standby_slots").equals(value));
  }

  private static Finding awaitBlockedConsumers(FaultLab lab, String cause) {
    return Eventually.value(
        "a finding names " + cause,
        Eventually.TIMEOUT,
        () -> {
          dryRun(lab); // Refreshes the readiness checks sooner than their schedule.
          return lab.leader().instance().predictionService().assessAll().values().stream()
              .flatMap(it -> Stream.ofNullable(it.readiness()))
              .flatMap(it -> it.findings().stream())
              .filter(it ->
                  it.check().equals("logical-consumers-blocked")
                      && it.consequence().contains(cause))
              .findFirst();
        });
  }

  private static FaultLab.Plan plan(String... slotStatements) throws IOException {
    return FaultLab.plan()
        .instances("one")
        .parameters(Map.of("wal_level", "logical"))
        .policy(Policies.withShortDelays("drills_allowed", true, "preserve_logical_slots", true))
        .setUp(cluster -> {
          LabNode primary = cluster.nodes().getFirst();

          SqlClient.on(primary.server(), "app").execute(slotStatements);
        });
  }

  private static void switchOver(FaultLab lab, Kind kind) {
    LabNode formerPrimary = lab.primary();
    awaitReady(lab);
    Operation operation = run(lab, kind);
    assertThat(operation.state()).as(operation.outcome()).isEqualTo(State.COMPLETED);
    // A consumer that is still connected here would move past the new primary's next commits.
    lab.execute(formerPrimary, "select pg_switch_wal()");
    await(
        lab,
        "the former primary's slots are dropped",
        () -> slots(lab, formerPrimary, "true").isEmpty());
  }

  private static void rejoinAndAwaitSwitchback(FaultLab lab, LabNode formerPrimary) {
    lab.cluster.rejoin(formerPrimary.name(), lab.primary().name());
    await(
        lab,
        "the switch back ends",
        () -> {
          dryRun(lab); // Refreshes the readiness checks sooner than their schedule.
          return lab.firstInstance().operationService().page(null, 10).stream()
                  .filter(it -> it.endedAt() != null)
                  .count()
              == 2;
        });
    lab.assertPrimary(formerPrimary);
  }

  private static void awaitReady(FaultLab lab) {
    await(
        lab,
        "the target has the slots",
        () -> dryRun(lab).outcome() == DecisionOutcome.SWITCH_OVER);
  }

  private static Decision dryRun(FaultLab lab) {
    return lab.firstInstance().dryRun(Kind.SWITCHOVER);
  }

  private static Operation run(FaultLab lab, Kind kind, String... overrides) {
    return lab.awaitEnd(lab.firstInstance().submit(kind, null, overrides));
  }

  private static void awaitSlotCount(FaultLab lab, List<LabNode> nodes, int count) {
    for (LabNode node : nodes) {
      await(
          lab,
          node.name() + " has " + count + " slots",
          () -> slots(lab, node, "confirmed_flush_lsn is not null").size() == count);
    }
  }

  private static void await(FaultLab lab, String description, BooleanSupplier condition) {
    lab.await(
        description,
        () -> {
          lab.sleep(Duration.ofMillis(250));
          return condition.getAsBoolean();
        });
  }

  private static List<String> slots(FaultLab lab, LabNode node, String condition) {
    return sqlClient(lab, node)
        .texts(
            "select slot_name from pg_replication_slots where slot_type = 'logical' and "
                + condition);
  }

  /** A superuser session would block the switchover. */
  private static SqlClient sqlClient(FaultLab lab, LabNode node) {
    return new SqlClient(() ->
        DriverManager.getConnection(
            node.server().jdbcUrl("postgres"), "failover", lab.cluster.dashboardRole().password()));
  }

  /** One pg_recvlogical process, which finds the new primary by itself. */
  private static final class SlotConsumer implements AutoCloseable {
    private static final Pattern INSERT_PATTERN =
        Pattern.compile("public.ticks: INSERT: id\\[bigint]:(\\d+) ");

    private final FaultLab lab;
    private final Path output;
    private final Process process;

    SlotConsumer(FaultLab lab, String slot) throws IOException {
      this(lab, slot, lab.cluster.nodes());
    }

    SlotConsumer(FaultLab lab, String slot, List<LabNode> nodes) throws IOException {
      this.lab = lab;
      this.output = Files.createFile(lab.directory.resolve(slot + ".changes"));
      LabCluster cluster = lab.cluster;
      String uri =
          nodes.stream()
              .filter(node -> node.server().isRunning())
              .map(node -> node.address().toString())
              .collect(
                  Collectors.joining(
                      ",",
                      "postgresql://failover@",
                      "/app?target_session_attrs=read-write&sslmode=disable"));
      ProcessBuilder command =
          new ProcessBuilder(
              "pg_recvlogical",
              "--dbname=" + uri,
              "--slot=" + slot,
              "--start",
              "--file=" + output,
              "--fsync-interval=1",
              "--status-interval=1");
      command.environment().put("PGPASSWORD", cluster.dashboardRole().password());
      this.process = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    void assertComplete() {
      lab.awaitWrite();
      List<Long> writtenIds =
          lab.writer.acknowledged().stream().map(AcknowledgedCommit::id).toList();
      await(
          lab,
          "the consumer catches up",
          () -> receivedIds().stream().anyMatch(id -> id > writtenIds.getLast()));
      assertThat(receivedIds()).containsAll(writtenIds);
    }

    private Set<Long> receivedIds() {
      try {
        return INSERT_PATTERN
            .matcher(Files.readString(output))
            .results()
            .map(row -> Long.valueOf(row.group(1)))
            .collect(Collectors.toSet());
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
