package org.failoverdashboard.failover.internal.losttransactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.failover.api.LostRows;
import org.failoverdashboard.failover.api.LostRowsSql;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies the SQL files as the tables' owner, after the new primary has reused keys. */
@Tag("operations")
final class LostRowsSqlIT {
  private static LabCluster cluster;

  private final SqlClient superuser = SqlClient.on(cluster.nodes().getFirst());
  private final SqlClient owner = new SqlClient(LostRowsSqlIT::connectAsOwner);
  private List<String> reportTables = List.of("invoice");

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = LabCluster.start(LabSpec.asynchronous("shop", directory, "eu"), new SystemTime());
    SqlClient.on(cluster.nodes().getFirst())
        .execute("create role app login password 'x'", "create role reader");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void createSchema() {
    superuser.execute(
        "drop publication if exists everything",
        "drop schema if exists app cascade",
        "create schema authorization app");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bigserial primary key",
        "int generated always as identity primary key",
        "bigserial primary key deferrable"
      })
  void restoresFreeKeysAndSetsReusedOnesAside(String key) throws SQLException {
    createInvoices(key, "new", "retried");
    String[] rows = {"1,lost", "2,retried", "3,lost", "4,lost"};

    assertThat(apply("invoice", "id,note", rows))
        .contains("app.invoice: 2 inserted, 1 already present, 1 set aside.");
    assertThat(apply("invoice", "id,note", rows)).contains("already applied");
    owner.execute("insert into invoice (note) values ('next')");

    assertThat(rowsOf("invoice"))
        .containsExactly("(1,new)", "(2,retried)", "(3,lost)", "(4,lost)", "(5,next)");
    assertThat(rowsOf(sideTable("invoice")))
        .containsExactly("(7,\"its key exists with other values\",1,lost)");
  }

  @Test
  void fileWithoutConflictsCreatesNoTableAndCanBeRepeated() throws SQLException {
    createInvoices("bigserial primary key", "old");

    assertThat(apply("invoice", "id,note", "2,lost")).contains("1 inserted, 0 already present");
    assertThat(apply("invoice", "id,note", "2,lost")).contains("0 inserted, 1 already present");

    assertThat(owner.texts("select tablename from pg_tables where schemaname = 'app'"))
        .containsExactly("invoice");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id serial primary key", "id int"})
  void setsAsideRowsThatWouldBelongToTheWrongParent(String childKey) throws SQLException {
    createInvoices("bigserial primary key", "new");
    owner.execute("create table line (" + childKey + ", invoice bigint references invoice)");
    reportTables = List.of("invoice", "line");
    String[] lines = {"1,1", "2,2"};

    assertThatThrownBy(() -> apply("line", "id,invoice", "1,1"))
        .hasMessageContaining("app.line references app.invoice, which has lost rows too");
    apply("invoice", "id,note", "1,lost", "2,lost");
    apply("line", "id,invoice", lines);
    apply("line", "id,invoice", lines);

    assertThat(rowsOf("line")).containsExactly("(2,2)");
    assertThat(rowsOf(sideTable("line")))
        .containsExactly("(7,\"it references a row of app.invoice that was set aside\",1,1)");
  }

  @Test
  void followsReferencesWithinATableAndToAPartition() throws SQLException {
    owner.execute(
        "create table invoice (id bigserial primary key, note text) partition by range (id)",
        "create table early partition of invoice for values from (0) to (100)",
        "create table line (id int primary key, invoice int references invoice, previous int references line)",
        "insert into invoice (note) values ('new')");
    reportTables = List.of("early", "line");

    apply("early", "id,note", "1,lost", "2,lost");
    apply("line", "id,invoice,previous", "3,2,2", "2,2,1", "1,1,1", "4,2,4");

    assertThat(rowsOf("line")).containsExactly("(4,2,4)");
    assertThat(owner.number("select nextval('invoice_id_seq')")).isEqualTo(3);
  }

  @Test
  void setsAsideViolationsOfOtherUniqueIndexes() throws SQLException {
    createInvoices("bigserial primary key", "A-1");
    owner.execute("create unique index on invoice (lower(note))");

    assertThat(apply("invoice", "id,note", "2,a-1", "3,a-2")).contains("1 inserted", "1 set aside");

    assertThat(rowsOf("invoice")).containsExactly("(1,A-1)", "(3,a-2)");
  }

  @Test
  void sequenceKeepsItsStepAndNeverMovesBack() throws SQLException {
    createInvoices("bigserial primary key", "old");
    owner.execute("alter sequence invoice_id_seq increment by 50");

    apply("invoice", "id,note", "60,lost");
    apply("invoice", "id,note", "20,lost");

    assertThat(owner.number("select nextval('invoice_id_seq')")).isEqualTo(151);
  }

  @Test
  void sessionDiscardsTheKeysThatItHasCached() throws SQLException {
    createInvoices("int generated by default as identity (cache 10) primary key");
    try (Connection application = connectAsOwner();
        Statement statement = application.createStatement()) {
      statement.execute("insert into invoice (note) values ('first')");
      apply("invoice", "id,note", "2,lost");
      statement.execute("insert into invoice (note) values ('second')");
    }

    assertThat(rowsOf("invoice")).containsExactlyInAnyOrder("(1,first)", "(2,lost)", "(11,second)");
  }

  @Test
  void rowsThatAreSetAsideReachNoSubscriberOrOtherRole() throws SQLException {
    createInvoices("bigserial primary key", "new");
    superuser.execute("create publication everything for all tables");
    owner.execute(
        "alter default privileges in schema app grant select on tables to reader, public");

    apply("invoice", "id,note", "1,lost");

    String sideTable = sideTable("invoice");
    assertThat(owner.texts("select tablename from pg_publication_tables"))
        .containsExactly("invoice");
    assertThat(owner.holds("select has_table_privilege('reader', '" + sideTable + "', 'select')"))
        .isFalse();
    assertThat(rowsOf(sideTable)).hasSize(1);
  }

  @Test
  void restoresTheLargestDownload() throws SQLException {
    createInvoices("bigserial primary key");
    owner.execute("insert into invoice (note) select 'new' from generate_series(1, 50000)");
    String[] rows =
        IntStream.rangeClosed(1, 100_000).mapToObj(id -> id + ",lost").toArray(String[]::new);

    assertThat(apply("invoice", "id,note", rows))
        .contains("50000 inserted, 0 already present, 50000 set aside");
  }

  private void createInvoices(String key, String... notes) {
    owner.execute("create table invoice (id " + key + ", note text)");
    Stream.of(notes).forEach(note -> owner.update("insert into invoice (note) values (?)", note));
  }

  /** Returns the server's messages. */
  private String apply(String table, String columns, String... rows) throws SQLException {
    LostRows lostRows =
        new LostRows(
            "postgres",
            "app",
            table,
            List.of(columns.split(",")),
            List.of("id"),
            List.of(),
            Stream.of(rows)
                .map(row -> new LostRows.Row(7, LostRows.Origin.INSERTED, List.of(row.split(","))))
                .toList(),
            true,
            false,
            List.of(),
            "report",
            reportTables.stream().map(name -> new LostRows.TableName("app", name)).toList());
    try (Connection connection = connectAsOwner();
        Statement statement = connection.createStatement()) {
      statement.execute(LostRowsSql.script(lostRows));
      List<String> messages = new ArrayList<>();
      for (SQLWarning it = statement.getWarnings(); it != null; it = it.getNextWarning()) {
        messages.add(it.getMessage());
      }
      return String.join("\n", messages);
    }
  }

  private String sideTable(String table) {
    return owner.text(
        "select tablename from pg_tables where tablename ~ '^lost_.{8}_" + table + "$'");
  }

  private List<String> rowsOf(String table) {
    return owner.texts("select t::text from " + table + " t order by 1");
  }

  private static Connection connectAsOwner() throws SQLException {
    return cluster.nodes().getFirst().server().connect("postgres", "app", "x");
  }
}
