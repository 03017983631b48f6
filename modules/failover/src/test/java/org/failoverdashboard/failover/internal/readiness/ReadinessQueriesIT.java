package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.dependents.HbaEntry;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What real servers answer to a fresh sign-in, to a superuser and to the roles of roles.sql. */
@Timeout(120)
@Tag("monitoring")
final class ReadinessQueriesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "wal_level", "logical",
          "allow_in_place_tablespaces", "on",
          "wal_keep_size", "0",
          "max_connections", "40",
          "reserved_connections", "5");

  /** Returns once the standby has all earlier WAL, which a checkpoint may then remove. */
  private static final String SYNCHRONOUS_WRITE_SQL =
      "select pg_logical_emit_message(true, 'wal', '')";

  @TempDir private static Path directory;
  @AutoClose private static LabCluster cluster;
  private static LabNode primary;
  private static LabNode standby;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1").with(SETTINGS),
            new SystemTime());
    // These tests compare what a superuser and restricted roles can inspect.
    cluster.grantSuperuser();
    primary = cluster.nodes().get(0);
    standby = cluster.nodes().get(1);
    execute(
        primary,
        "create role stranger login password 's'",
        "create role watcher login password 'w'",
        "grant failover_watch to watcher",
        "create role actor login password 'a'",
        "grant failover_act to actor",
        "create subscription feed connection 'host=nowhere' publication p with (connect = false)",
        "alter subscription feed set (slot_name = 'feed')",
        "alter subscription feed enable");
  }

  @Test
  void reportsSwitchoverBlockersOnPrimary() throws SQLException {
    try (Connection superuser = primary.server().connect("postgres")) {
      ServerInspection inspection = inspect(primary, "actor", "a");

      assertThat(superuser.isValid(1)).isTrue();
      assertThat(facts(inspection, Kind.SERVER)).extracting(Fact::name).containsExactly("primary");
      assertThat(facts(inspection, Kind.SUBSCRIPTION))
          .containsExactly(
              new Fact(Kind.SUBSCRIPTION, "feed", "postgres", "ALTER SUBSCRIPTION feed DISABLE"));
      assertThat(facts(inspection, Kind.SUPERUSER_SESSION)).isNotEmpty();
      assertThat(facts(inspection, Kind.SENDER)).extracting(Fact::name).contains(standby.name());
      assertThat(facts(inspection, Kind.SETTING))
          .extracting(Fact::name)
          .contains("synchronous_standby_names", "max_connections", "allow_alter_system")
          .doesNotContain("primary_conninfo");
      assertThat(facts(inspection, Kind.SETTING))
          .filteredOn(fact -> fact.name().equals("archive_command"))
          .extracting(Fact::value)
          .containsExactly("false");
    }
  }

  @Test
  void detectsPgpoolWithOnlyThePgMonitorRole() throws SQLException {
    execute(primary, "create role managed login password 'm' in role pg_monitor");
    assertThat(facts(inspect(primary, "managed", "m"), Kind.PGPOOL)).isEmpty();

    execute(primary, "create role pgpool");
    try {
      assertThat(facts(inspect(primary, "managed", "m"), Kind.PGPOOL))
          .extracting(Fact::name)
          .containsExactly("the role pgpool");
    } finally {
      execute(primary, "drop role pgpool");
    }
  }

  @Test
  void reportsUpstreamOfStandby() throws SQLException {
    ServerInspection inspection = inspect(standby, "actor", "a");

    assertThat(facts(inspection, Kind.SERVER)).extracting(Fact::name).containsExactly("standby");
    assertThat(facts(inspection, Kind.RECEIVER))
        .extracting(Fact::name)
        .containsExactly(standby.name());
    assertThat(facts(inspection, Kind.REPLAY)).extracting(Fact::value).containsExactly("");
    assertThat(facts(inspection, Kind.UNREADABLE_UPSTREAM)).isEmpty();
  }

  /** PostgreSQL shows them without quotes. */
  @Test
  void readsApplicationNameWithSpaces() throws SQLException {
    String upstream = queryValue(standby, "select current_setting('primary_conninfo')");
    try {
      setUpstream(upstream + " application_name='DC1 db 2'", "DC1 db 2");

      assertThat(facts(inspect(standby, "actor", "a"), Kind.RECEIVER))
          .extracting(Fact::name)
          .containsExactly("DC1 db 2");
    } finally {
      setUpstream(upstream, standby.name());
    }
  }

  private static void setUpstream(String upstream, String name) throws SQLException {
    execute(
        standby,
        "alter system set primary_conninfo = '" + upstream.replace("'", "''") + "'",
        "select pg_reload_conf()");
    awaitQueryResult(
        primary, "select string_agg(application_name, ', ') from pg_stat_replication", name);
  }

  /** A superuser's report keeps the standby from replaying that a table is gone. */
  @ParameterizedTest
  @CsvSource({"on, false", "off, false", "on, true"})
  void reportsWhatBlocksReplay(String trackActivities, boolean canUnblock) throws SQLException {
    execute(
        primary,
        canUnblock
            ? "grant usage on schema failover_act to failover_act"
            : "revoke usage on schema failover_act from failover_act");
    execute(primary, "create table reported ()");
    awaitQueryResult(standby, "select count(*) from pg_class where relname = 'reported'", "1");
    try (Connection report = standby.server().connect("postgres")) {
      report.createStatement().execute("set track_activities = " + trackActivities);
      report.setAutoCommit(false);
      report.createStatement().execute("select from reported; select pg_sleep(1)");
      execute(primary, "set synchronous_commit = local", "drop table reported");
      awaitQueryResult(
          standby,
          "select %s ~ '%s'"
              .formatted(ReplayProgress.STARTUP_WAIT_SQL, ReplayProgress.CONFLICT_REGEX),
          "t");

      assertThat(facts(inspect(standby, "actor", "a"), Kind.REPLAY))
          .extracting(Fact::more)
          .containsExactly(canUnblock ? "sessions" : "superuser");
      assertThat(facts(inspectAsSuperuser(standby), Kind.REPLAY))
          .extracting(Fact::more)
          .containsExactly("sessions");
    }
  }

  @Test
  void inspectionDoesNotReportItselfAsBlockingReplay() throws SQLException {
    execute(primary, "create table inspected as select 1 id");
    awaitQueryResult(standby, "select count(*) from pg_class where relname = 'inspected'", "1");
    try (Connection inspection = standby.server().connect("postgres")) {
      inspection.createStatement().execute("begin; select from inspected");
      execute(primary, "drop table inspected");
      awaitQueryResult(
          standby,
          "select %s ~ '%s'"
              .formatted(ReplayProgress.STARTUP_WAIT_SQL, ReplayProgress.CONFLICT_REGEX),
          "t");

      assertThat(facts(ReadinessQueries.collectFacts(inspection, node(standby)), Kind.REPLAY))
          .extracting(Fact::more)
          .containsExactly("");
    }
  }

  /** Its startup process waits for nothing then, and PostgreSQL shows no wait event. */
  @Test
  void busyReplayIsNotReportedAsBlocked() throws Exception {
    execute(primary, "create table busy (id bigint)");
    try (Connection report = standby.server().connect("postgres")) {
      report.setAutoCommit(false);
      report.createStatement().execute("select from pg_class limit 1");
      AtomicBoolean stopRequested = new AtomicBoolean();
      Thread loadThread =
          Thread.startVirtualThread(() -> {
            while (!stopRequested.get()) {
              insertManyRows();
            }
          });
      Fact replayFact;
      do {
        replayFact = facts(inspect(standby, "actor", "a"), Kind.REPLAY).getFirst();
        assertThat(replayFact.more()).as(replayFact.name()).isEmpty();
      } while (!replayFact.name().isEmpty());
      stopRequested.set(true);
      loadThread.join();
    }
  }

  private static void insertManyRows() {
    SqlClient.on(primary).execute("insert into busy select generate_series(1, 20000)");
  }

  @Test
  void unloggedTablesWithDataAreFoundInEveryDatabase() throws Exception {
    execute(
        primary,
        "create database shop",
        "create database closed",
        "revoke connect on database closed from public",
        "create tablespace fast location ''");
    executeIn("shop", "create unlogged table baskets (id serial primary key, note text)");
    executeIn("closed", "create unlogged table cache (id int) tablespace fast");
    assertThat(scanUnloggedTables("actor", "a")).isEmpty();

    executeIn("shop", "insert into baskets default values");
    executeIn("closed", "insert into cache values (1)");
    Fact baskets = new Fact(Kind.UNLOGGED, "shop", "baskets", "");

    assertThat(scanUnloggedTables("actor", "a"))
        .containsExactly(new Fact(Kind.UNLOGGED, "closed", "", ""), baskets);
    assertThat(
            scanUnloggedTables(cluster.dashboardRole().user(), cluster.dashboardRole().password()))
        .containsExactly(new Fact(Kind.UNLOGGED, "closed", "cache", ""), baskets);
    assertThat(scanUnloggedTables("watcher", "w"))
        .containsExactly(
            baskets,
            Fact.unverified(
                Input.UNLOGGED_TABLES,
                "the role may not connect to every database",
                "GRANT CONNECT ON DATABASE closed TO watcher"));
  }

  @Test
  void reportsIcuVersionOnceDatabaseSortsByIt() throws SQLException {
    assertThat(facts(inspect(primary, "watcher", "w"), Kind.LOCALES))
        .noneMatch(it -> it.value().equals("ICU"));

    execute(primary, "create database icu template template0 locale_provider icu icu_locale 'en'");

    assertThat(facts(inspect(primary, "watcher", "w"), Kind.LOCALES))
        .anyMatch(it -> it.value().equals("ICU") && it.name().matches("[0-9.]+"));
  }

  private static void executeIn(String database, String statement) throws SQLException {
    try (Connection connection = primary.server().connect(database)) {
      Sql.execute(connection, statement);
    }
  }

  private static List<Fact> scanUnloggedTables(String user, String password) throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections(user, password)) {
      return new UnloggedTableFinder(connections, Thread::new, new SystemTime())
          .currentFacts(node(primary), () -> false);
    }
  }

  /** It starts no more, and until then no reload has any effect. */
  @Test
  void reportsConfigurationFileError() throws Exception {
    Path file = standby.server().dataDirectory().resolve("postgresql.conf");
    String before = Files.readString(file);
    for (String invalidSetting : List.of("max_conections = 100", "work_mem = 4MB 5MB")) {
      Files.writeString(file, before + invalidSetting + "\n");

      assertThat(facts(inspect(standby, "actor", "a"), Kind.BROKEN_FILE))
          .singleElement()
          .satisfies(fact -> assertThat(fact.name()).contains(file.getFileName() + ", line "));
    }
    // As configuration management leaves it that writes as root.
    Files.setPosixFilePermissions(file, Set.of());
    assertThat(facts(inspect(standby, "actor", "a"), Kind.BROKEN_FILE))
        .singleElement()
        .satisfies(fact -> assertThat(fact.value()).contains("could not open"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));

    Files.writeString(file, before + "max_connections = 321\n");
    assertThat(facts(inspect(standby, "actor", "a"), Kind.BROKEN_FILE)).isEmpty();
    Files.writeString(file, before);
  }

  @Test
  void expandsGroupsAndRegularExpressionsInHbaEntries() throws Exception {
    Path hbaFile = primary.server().dataDirectory().resolve("pg_hba.conf");
    String before = Files.readString(hbaFile);
    Files.writeString(
        hbaFile, before + "host /^template1$ +pg_read_all_stats,/^pg_signal_b all md5\n");
    HbaEntry entry =
        Objects.requireNonNull(inspect(primary, "actor", "a").access().entries()).getLast();
    Files.writeString(hbaFile, before);

    assertThat(entry.databases()).contains("template1").doesNotContain("template0");
    assertThat(entry.users())
        .contains("pg_monitor", "actor", "pg_signal_backend")
        .doesNotContain("postgres");
  }

  @Test
  void listsApplicationsButNotTheSessionsOfARejoin() throws Exception {
    SqlClient.on(primary)
        .execute(
            "create role shop login password 's'",
            "create role rewinder login password 'r'",
            "grant execute on function pg_read_binary_file(text) to rewinder");
    try (Connection _ = primary.server().connect("postgres", "shop", "s");
        Connection _ = primary.server().connect("postgres", "rewinder", "r");
        Connection script = primary.server().connect("template1", "shop", "s")) {
      script.setClientInfo("ApplicationName", "rejoin.sh");

      assertThat(inspect(primary, "actor", "a").access().sessions())
          .map(it -> it.client().user() + " " + it.client().database())
          .contains("shop postgres")
          .doesNotContain("rewinder postgres", "shop template1");
    }
  }

  @Test
  void reportsReplicationHbaEntries() throws Exception {
    assertThat(facts(inspect(standby, "actor", "a"), Kind.NO_REPLICATION_ENTRY)).hasSize(1);

    Path hbaFile = standby.server().dataDirectory().resolve("pg_hba.conf");
    String line = "hostssl replication all 10.0.0.7/32 scram-sha-256\n";
    Files.writeString(hbaFile, line, StandardOpenOption.APPEND);
    ServerInspection inspection = inspect(standby, "actor", "a");
    assertThat(facts(inspection, Kind.NO_REPLICATION_ENTRY)).isEmpty();
    assertThat(inspection.access().entries())
        .endsWith(
            new HbaEntry(
                "hostssl",
                List.of("replication"),
                List.of("all"),
                "10.0.0.7",
                "255.255.255.255",
                "scram-sha-256"));
    assertThat(facts(inspect(primary, "actor", "a"), Kind.SENDER))
        .extracting(Fact::more)
        .containsExactly("127.0.0.1");
  }

  /** Another library stands in for the extension: only its name is asked for. */
  @Test
  void logicalSlotSyncedByExtensionIsReadyForFailover() throws Exception {
    Path libraryDirectory =
        Path.of(queryValue(primary, "select setting from pg_config where name = 'PKGLIBDIR'"));
    Path extension = directory.resolve("pg_failover_slots");
    Files.copy(libraryDirectory.resolve("pgoutput.so"), directory.resolve("pg_failover_slots.so"));
    AtomicBoolean stopRequested = new AtomicBoolean();
    Thread snapshotThread =
        Thread.startVirtualThread(() -> {
          while (!stopRequested.get()) {
            logSnapshot();
          }
        });
    try {
      execute(standby, "select pg_create_logical_replication_slot('kept', 'pgoutput')");
      assertThat(facts(inspect(standby, "actor", "a"), Kind.LOGICAL_SLOT))
          .contains(new Fact(Kind.LOGICAL_SLOT, "kept", "postgres", ""));

      restart("shared_preload_libraries=" + extension);
      assertThat(facts(inspect(standby, "actor", "a"), Kind.LOGICAL_SLOT))
          .contains(new Fact(Kind.LOGICAL_SLOT, "kept", "postgres", "ready"));
    } finally {
      stopRequested.set(true);
      snapshotThread.join();
      restart();
      execute(standby, "select pg_drop_replication_slot('kept')");
    }
  }

  /** A slot on a standby begins with the next one. */
  private static void logSnapshot() {
    SqlClient.on(primary).execute("select pg_log_standby_snapshot()");
  }

  @Test
  void reportsCommandLineSettings() throws Exception {
    String upstream = queryValue(standby, "show primary_conninfo");
    restart(
        "synchronous_standby_names=x",
        "synchronous_commit=local",
        "default_transaction_read_only=on",
        "primary_conninfo=" + upstream);
    try {
      assertThat(facts(inspect(standby, "actor", "a"), Kind.COMMAND_LINE))
          .containsExactlyInAnyOrder(
              new Fact(Kind.COMMAND_LINE, "synchronous_standby_names", "", ""),
              new Fact(Kind.COMMAND_LINE, "synchronous_commit", "", ""),
              new Fact(Kind.COMMAND_LINE, "default_transaction_read_only", "read-only", ""),
              new Fact(Kind.COMMAND_LINE, "primary_conninfo", "", ""));
    } finally {
      restart();
    }
  }

  /** PostgreSQL ends with a command that ends so (its xlogarchive.c). */
  @Test
  void reportsPotentiallyFatalRecoveryCommand() throws Exception {
    assertThat(fatalCommandFacts("ssh archive cat wal/%f > %p")).containsExactly("restore_command");
    assertThat(fatalCommandFacts("exit 255")).containsExactly("restore_command");
    assertThat(fatalCommandFacts("ssh archive cat wal/%f > %p || false")).isEmpty();
    assertThat(fatalCommandFacts("ssh archive cat wal/%f.gz | gunzip > %p")).isEmpty();
    assertThat(fatalCommandFacts("rsync -a archive:wal/%f %p")).containsExactly("restore_command");
    assertThat(fatalCommandFacts("rsync -a /archive/%f %p")).isEmpty();
    assertThat(fatalCommandFacts("/nowhere/fetch %f %p || cp /archive/%f %p")).isEmpty();
    assertThat(facts(inspectAsSuperuser(standby), Kind.MISSING_PROGRAM)).isEmpty();
    assertThat(fatalCommandFacts("/nowhere/fetch %f %p")).isEmpty();
    assertThat(facts(inspectAsSuperuser(standby), Kind.MISSING_PROGRAM))
        .containsExactly(new Fact(Kind.MISSING_PROGRAM, "restore_command", "/nowhere/fetch", ""));
    assertThat(fatalCommandFacts("/bin/false")).isEmpty();
    assertThat(facts(inspectAsSuperuser(standby), Kind.MISSING_PROGRAM)).isEmpty();

    execute(standby, "alter system reset restore_command", "select pg_reload_conf()");
  }

  private static List<String> fatalCommandFacts(String command) throws Exception {
    execute(
        standby, "alter system set restore_command = '" + command + "'", "select pg_reload_conf()");
    awaitQueryResult(standby, "show restore_command", command);
    return facts(inspect(standby, "actor", "a"), Kind.FATAL_COMMAND).stream()
        .map(Fact::name)
        .toList();
  }

  /** As a restore to a point in time leaves it; the remedy is the one of the table. */
  @Test
  void reportsRecoveryTargetUntilCleared() throws Exception {
    execute(standby, "alter system set recovery_target_time = '2100-01-01 00:00:00+00'");
    restart();
    assertThat(recoveryTarget()).startsWith("2100-01-01");

    execute(standby, "ALTER SYSTEM SET recovery_target_time = ''");
    restart();
    assertThat(recoveryTarget()).isEmpty();
  }

  private static String recoveryTarget() throws SQLException {
    return facts(inspect(standby, "actor", "a"), Kind.SETTING).stream()
        .filter(fact -> fact.name().equals("recovery_target_time"))
        .findFirst()
        .orElseThrow()
        .value();
  }

  private static void restart(String... settings) throws Exception {
    List<String> options = new ArrayList<>();
    for (String setting : settings) {
      options.addAll(List.of("-c", setting));
    }
    standby.server().stop(StopMode.FAST);
    standby.server().start(options.toArray(String[]::new));
    assertThat(cluster.awaitStreaming(primary)).isTrue();
  }

  /**
   * A synchronized slot cannot be dropped on the standby. It is dropped with the primary's slot.
   */
  @Test
  void reportsInvalidatedSlotOnServerThatCanDropIt() throws Exception {
    String upstream = queryValue(standby, "show primary_conninfo");
    execute(
        primary,
        "select pg_create_physical_replication_slot('copier')",
        "select pg_create_logical_replication_slot('cdc', 'pgoutput', false, false, true)");
    execute(
        standby,
        "alter system set primary_conninfo = '%s dbname=postgres'"
            .formatted(upstream.replace("'", "''")),
        "alter system set primary_slot_name = 'copier'",
        "alter system set hot_standby_feedback = on",
        "alter system set sync_replication_slots = on",
        "select pg_reload_conf()");
    try {
      awaitQueryResult(standby, "select count(*) from pg_replication_slots where synced", "1");
      execute(
          primary,
          "alter system set max_slot_wal_keep_size = '1MB'",
          "select pg_reload_conf()",
          "select pg_logical_emit_message(false, 'wal', repeat('x', 1000000))"
              + " from generate_series(1, 5)");
      // The checkpoint must not invalidate the standby's own slot.
      awaitQueryResult(
          primary,
          "select restart_lsn >= '%s' from pg_replication_slots where slot_name = 'copier'"
              .formatted(queryValue(primary, SYNCHRONOUS_WRITE_SQL)),
          "t");
      execute(primary, "checkpoint");
      awaitQueryResult(
          standby,
          "select count(*) from pg_replication_slots where synced and wal_status = 'lost'",
          "1");

      assertThat(facts(inspect(primary, "actor", "a"), Kind.LOST_SLOT))
          .extracting(Fact::name)
          .contains("cdc");
      assertThat(facts(inspect(standby, "actor", "a"), Kind.LOST_SLOT)).isEmpty();
    } finally {
      execute(
          standby,
          "alter system set primary_conninfo = '%s'".formatted(upstream.replace("'", "''")),
          "alter system reset primary_slot_name",
          "alter system reset hot_standby_feedback",
          "alter system reset sync_replication_slots",
          "select pg_reload_conf()");
      execute(
          primary,
          "select pg_drop_replication_slot('cdc')",
          "alter system reset max_slot_wal_keep_size",
          "select pg_reload_conf()");
      assertThat(cluster.awaitStreaming(primary)).isTrue();
    }
  }

  /** As pg_basebackup names it, and as libpq finds it in the home of the server's user. */
  @ParameterizedTest
  @ValueSource(strings = {"passfile='%s/.pgpass'", ""})
  void reportsPasswordFileHosts(String extraParameters) throws SQLException, IOException {
    Files.writeString(
        directory.resolve(".pgpass"),
        """
        # db0:5432:*:*:secret
        db1:5432:replication:repl:secret
        fd00\\:\\:1:*:*:*:se:cret
        db2:5432:app:repl:secret
        db3:5432:replication:other:secret
        """);
    ConnectionString upstream =
        ConnectionString.parse("host=db1 user=repl " + extraParameters.formatted(directory));

    try (Connection superuser = standby.server().connect("postgres")) {
      assertThat(PasswordFile.readMatchingLines(superuser, upstream))
          .containsExactly(
              new Fact(Kind.PASSWORD_LINE, "db1", "5432", ""),
              new Fact(Kind.PASSWORD_LINE, "fd00::1", "*", ""));
    }
    try (LabServers.Connections actorConnections = new LabServers.Connections("actor", "a");
        Connection actor = actorConnections.connect(node(standby))) {
      assertThat(PasswordFile.readMatchingLines(actor, upstream))
          .as("it may read no files")
          .isEmpty();
    }
  }

  /** The slot still reports its restart LSN, although it retains no WAL. */
  @Test
  void invalidatedSlotRetainsNoWal() throws Exception {
    String slot = " from pg_replication_slots where slot_name = 'forgotten'";
    execute(
        primary,
        "select pg_create_logical_replication_slot('forgotten', 'pgoutput')",
        "select pg_switch_wal()",
        SYNCHRONOUS_WRITE_SQL,
        "alter system set idle_replication_slot_timeout = '1s'",
        "select pg_reload_conf()",
        "select pg_sleep(1.1)",
        "checkpoint");
    try {
      awaitQueryResult(primary, "select invalidation_reason" + slot, "idle_timeout");
      long restartPosition =
          Long.parseLong(queryValue(primary, "select restart_lsn - '0/0'::pg_lsn" + slot));

      assertThat(facts(inspect(primary, "actor", "a"), Kind.OLDEST_WAL))
          .singleElement()
          .satisfies(oldestWal ->
              assertThat(Long.parseLong(oldestWal.name())).isGreaterThan(restartPosition));
    } finally {
      execute(
          primary,
          "alter system reset idle_replication_slot_timeout",
          "select pg_reload_conf()",
          "select pg_drop_replication_slot('forgotten')");
    }
  }

  @Test
  void inspectsPrimaryWithAllConnectionsInUse() throws Exception {
    List<Connection> clients = new ArrayList<>();
    try (LabServers.Connections otherUserConnections =
        new LabServers.Connections("stranger", "s")) {
      assertThatThrownBy(() -> exhaustConnections(otherUserConnections, clients))
          .hasMessageContaining("reserved");

      assertThat(facts(inspect(primary, "actor", "a"), Kind.SERVER)).hasSize(1);
    } finally {
      for (Connection client : clients) {
        client.close();
      }
    }
  }

  private static ServerInspection inspectAsSuperuser(LabNode lab) throws SQLException {
    return inspect(lab, cluster.dashboardRole().user(), cluster.dashboardRole().password());
  }

  private static void exhaustConnections(
      LabServers.Connections otherUserConnections, List<Connection> openConnections)
      throws SQLException {
    while (true) {
      openConnections.add(otherUserConnections.connect(node(primary)));
    }
  }

  @Test
  void reportsExpiringPassword() throws SQLException {
    String setExpirySql =
        "do $$ begin execute format('alter role actor valid until %L', now() + interval '9 days');"
            + " end $$";
    execute(primary, setExpirySql);
    assertThat(facts(inspect(primary, "actor", "a"), Kind.PASSWORD_END))
        .extracting(Fact::name)
        .containsExactly("actor");

    execute(primary, "alter role actor valid until 'infinity'");
    assertThat(facts(inspect(primary, "actor", "a"), Kind.PASSWORD_END)).isEmpty();
  }

  @Test
  @Tag("smoke")
  void inspectionWorksWithMonitoringRole() throws SQLException {
    assertThat(inspect(primary, "watcher", "w").privileges())
        .filteredOn(NodePrivilege::given)
        .extracting(NodePrivilege::right)
        .containsExactlyInAnyOrder(
            "watch", "read-settings", "read-settings-files", "read-access-rules");
    assertThat(inspect(primary, "actor", "a").privileges())
        .filteredOn(right -> !right.given())
        .extracting(NodePrivilege::right)
        .containsExactlyInAnyOrder("end-sessions-of-superusers", "keep-slots", "read-histories");
  }

  @Test
  void settingPrivilegesDoNotCountWhenAlterSystemIsOff() throws Exception {
    Path file = standby.server().dataDirectory().resolve("postgresql.conf");
    String before = Files.readString(file);
    try {
      Files.writeString(file, before + "allow_alter_system = off\n");
      execute(standby, "select pg_reload_conf()");
      awaitQueryResult(standby, "show allow_alter_system", "off");

      assertThat(inspectAsSuperuser(standby).privileges())
          .filteredOn(right -> right.right().startsWith("set-"))
          .isNotEmpty()
          .allSatisfy(right -> {
            assertThat(right.given()).isFalse();
            assertThat(right.grant()).startsWith("allow_alter_system = on in postgresql.conf");
          });
    } finally {
      Files.writeString(file, before);
      execute(standby, "select pg_reload_conf()");
      awaitQueryResult(standby, "show allow_alter_system", "on");
    }
  }

  private static List<Fact> facts(ServerInspection inspection, Kind kind) {
    return inspection.facts().stream().filter(fact -> fact.kind() == kind).toList();
  }

  private static ServerInspection inspect(LabNode lab, String user, String password)
      throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections(user, password)) {
      return connections.withNewConnection(
          node(lab), TIMEOUT, connection -> ReadinessQueries.collectFacts(connection, node(lab)));
    }
  }
}
