package org.failoverdashboard.faults;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;

/** A client that commits batches of rows to one node without a pause, until its session ends. */
final class WriteBurst implements AutoCloseable {
  private static final int ROWS = 16;

  /** Small enough to be stored uncompressed, so that a row writes at least this much WAL. */
  private static final int ROW_BYTES = 1000;

  static final long BATCH_BYTES = (long) ROWS * ROW_BYTES;

  private final Connection session;
  private final AtomicLong acknowledgedBatches = new AtomicLong();

  WriteBurst(LabNode primary) throws SQLException {
    session = primary.server().connect("app");
    Sql.execute(session, "create table burst (batch bigint, filler text)");
    Thread.ofPlatform().daemon().start(this::write);
  }

  long acknowledgedBytes() {
    return acknowledgedBatches.get() * BATCH_BYTES;
  }

  /** Returns the size of the acknowledged rows that the node lacks. */
  long lostBytesOn(LabNode node) {
    long acknowledged = acknowledgedBatches.get();
    List<Long> batches =
        SqlClient.on(node.server(), "app").numbers("select distinct batch from burst");
    Set<Long> stored = Set.copyOf(batches);
    return LongStream.range(0, acknowledged).filter(it -> !stored.contains(it)).count()
        * BATCH_BYTES;
  }

  private void write() {
    String insert =
        "insert into burst select ?, repeat('x', %d) from generate_series(1, %d)"
            .formatted(ROW_BYTES, ROWS);
    try {
      while (true) {
        Sql.update(session, insert, acknowledgedBatches.get());
        acknowledgedBatches.incrementAndGet();
      }
    } catch (SQLException _) {
      // The last batch was not acknowledged.
    }
  }

  @Override
  public void close() throws SQLException {
    session.abort(Runnable::run);
  }
}
