package org.failoverdashboard.monitoring.internal;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.gate.GateConnections;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

/**
 * The lease gate's replication connection (PostgreSQL manual, "Streaming Replication Protocol"). It
 * holds one message of at most 128 kB at a time, and reads only its header.
 *
 * <p>It writes the status messages itself, because the driver's stream can confirm positions on its
 * own.
 */
final class JdbcWalStream implements GateConnections.WalStream {
  /** How soon the primary drops a frozen gate. It requests a reply after half of this. */
  private static final Duration SENDER_TIMEOUT = Duration.ofSeconds(3);

  private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");
  private static final int WAL_HEADER_BYTES = 25;
  private static final int STATUS_BYTES = 34;

  private final Connection connection;
  private final CopyDual copy;
  private final Time time;
  private final ByteBuffer status = ByteBuffer.allocate(STATUS_BYTES);
  private Lsn received;

  private JdbcWalStream(Connection connection, GateAssignment assignment, Time time)
      throws SQLException {
    this.connection = connection;
    this.time = time;
    try (Statement statement = connection.createStatement()) {
      statement.execute("set wal_sender_timeout = " + SENDER_TIMEOUT.toMillis());
      // The stream does not use the slot, which would retain WAL.
      statement.execute("CREATE_REPLICATION_SLOT " + GatedList.GATE_SLOT + " TEMPORARY PHYSICAL");
      this.received = currentPosition(statement, assignment);
    }
    connection.setNetworkTimeout(Runnable::run, Math.toIntExact(SENDER_TIMEOUT.toMillis()));
    this.copy =
        connection
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyDual("START_REPLICATION PHYSICAL " + received);
  }

  static JdbcWalStream open(NodeConnector connector, GateAssignment assignment, Time time)
      throws NodeException, InterruptedException {
    try {
      Connection connection =
          connector.openReplicationConnection(assignment.primary(), assignment.list().gateName());
      try {
        return new JdbcWalStream(connection, assignment, time);
      } catch (SQLException failure) {
        connection.close();
        throw failure;
      }
    } catch (SQLException failure) {
      throw JdbcProbeSessions.translateFailure(failure);
    }
  }

  private static Lsn currentPosition(Statement statement, GateAssignment assignment)
      throws SQLException {
    try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
      row.next();
      if (!row.getString("systemid").equals(assignment.systemIdentifier())
          || row.getInt("timeline") != assignment.timeline()) {
        throw new SQLException(
            assignment.primary().name()
                + " has another system identifier or timeline than at its last probe");
      }
      return Lsn.parse(row.getString("xlogpos"));
    }
  }

  @Override
  public Lsn received() {
    return received;
  }

  @Override
  public void receive() throws NodeException, InterruptedException {
    try {
      byte[] message = copy.readFromCopy();
      if (message == null) {
        throw new NodeException(FailureKind.CONNECTION_LOST, "the primary has ended the stream");
      }
      if (message[0] == 'w') {
        received = new Lsn(ByteBuffer.wrap(message).getLong(1) + message.length - WAL_HEADER_BYTES);
      }
    } catch (SQLException failure) {
      throw JdbcProbeSessions.translateFailure(failure);
    }
    // An interrupt does not end a platform thread's read.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  @Override
  public void confirm(Lsn position) throws NodeException, InterruptedException {
    status
        .clear()
        .put((byte) 'r')
        .putLong(position.bytes())
        .putLong(position.bytes())
        .putLong(0)
        .putLong(ChronoUnit.MICROS.between(POSTGRES_EPOCH, time.now()))
        .put((byte) 0);
    try {
      copy.writeToCopy(status.array(), 0, STATUS_BYTES);
      copy.flushCopy();
    } catch (SQLException failure) {
      throw JdbcProbeSessions.translateFailure(failure);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException closeFailure) {
      // The connection is already closed.
    }
  }
}
