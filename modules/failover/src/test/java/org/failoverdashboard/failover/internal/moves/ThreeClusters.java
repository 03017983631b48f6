package org.failoverdashboard.failover.internal.moves;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** A real control database with three clusters to be moved between two regions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ThreeClusters {
  static final Actor ANN = Actor.user("ann");

  PGSimpleDataSource database;
  AuditedDatabase audited;
  RegionMoveStore store;
  @AutoClose private ControlPostgres control;

  @BeforeAll
  void start(@TempDir Path directory) {
    control = new ControlPostgres(directory);
    database = control.dataSource();
    SystemTime time = new SystemTime();
    audited =
        new AuditedDatabase(
            database,
            (_, _) -> {},
            new EventEmitter(_ -> {}, new UuidV7(time, new SecureRandom()), time));
    store = new RegionMoveStore(audited);
  }

  /** Clusters 1 to 3, each with a primary in eu and a standby in us. */
  @BeforeEach
  void createThreeClusters() throws SQLException {
    execute("truncate region_move, failover, operation, cluster, node, region cascade");
    execute("insert into region values ('eu', 'Eu', 0, 0, 'eu', 0), ('us', 'Us', 0, 0, 'us', 0)");
    for (int number = 1; number <= 3; number++) {
      execute(
          "insert into cluster (id, name, policy) values ('%s', 'c%d', '{}')"
              .formatted(clusterId(number).value(), number));
      insertNode(number, homeNodeId(number), "eu");
      insertNode(number, remoteNodeId(number), "us");
      primary(number, homeNodeId(number));
    }
  }

  Stored move(UUID id) throws SQLException {
    return store.read(RegionMoveStore.BY_ID_CLAUSE, id).getFirst();
  }

  List<State> states(UUID id) throws SQLException {
    return move(id).move().clusters().stream().map(member -> member.state()).toList();
  }

  static ClusterId clusterId(int number) {
    return new ClusterId(new UUID(1, number));
  }

  static UUID homeNodeId(int number) {
    return new UUID(2, number);
  }

  static UUID remoteNodeId(int number) {
    return new UUID(3, number);
  }

  void insertNode(int number, UUID id, String region) throws SQLException {
    execute(
        "insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user,"
            + " db_name, password_reference) values ('%s', '%s', '%s', '%s', '%s', 5432,"
                .formatted(id, clusterId(number).value(), region + number, region, id)
            + " 'ALLOWED', 'u', 'd', 'env:X')");
  }

  /** The first cluster has one more standby in eu. */
  void addLocalStandby(UUID id) throws SQLException {
    execute("update node set name = 'old', host = 'old' where id = '%s'".formatted(homeNodeId(1)));
    insertNode(1, id, "eu");
  }

  void primary(int number, UUID node) throws SQLException {
    execute(
        "update cluster set primary_node = '%s' where id = '%s'"
            .formatted(node, clusterId(number).value()));
  }

  void execute(String sql) throws SQLException {
    control.execute(sql);
  }
}
