package org.failoverdashboard.bench.servers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.failoverdashboard.bench.servers.ServerMessages.Formats;
import org.jspecify.annotations.Nullable;

/**
 * The statements of one session, by the simple and the extended protocol (PostgreSQL manual, 55.2
 * "Message Flow"). There is one portal, since the driver uses each before it binds the next.
 */
final class FakePostgresStatements {
  /**
   * A prepared statement.
   *
   * @param parameters their types
   */
  private record Prepared(FakePostgresResponse answer, List<Integer> parameters) {}

  private final FakePostgres server;
  private final ServerMessages messages;
  private final Map<String, Prepared> preparedStatements = new HashMap<>();
  private @Nullable FakePostgresResponse portal;
  private Formats formats = Formats.TEXT;

  /** After an error everything up to the next Sync is passed over. */
  private boolean failed;

  private char transactionStatus = 'I';

  FakePostgresStatements(FakePostgres server, ServerMessages messages) {
    this.server = server;
    this.messages = messages;
  }

  /**
   * Answers one message; how much of it was read does not matter.
   *
   * @return false when the client says good-bye, or what no stand-in understands
   */
  boolean handleMessage(char type, ByteBuffer input) {
    if (failed && type != 'S' && type != 'X') {
      return true;
    }
    switch (type) {
      case 'Q' -> handleQuery(readString(input));
      case 'P' -> handleParse(readString(input), readString(input), input);
      case 'B' -> handleBind(input);
      case 'D' -> handleDescribe((char) input.get(), readString(input));
      case 'E' -> handleExecute();
      case 'C' -> handleClose((char) input.get(), readString(input));
      case 'S' -> handleSync();
      // Flush: whatever was said is sent anyway.
      case 'H' -> {}
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Whether the last statement has ended. A commit waits for a standby, for example. */
  boolean hasCompleted() {
    return failed || portal == null || portal.completes().test(server.replication());
  }

  private void handleQuery(String sql) {
    FakePostgresResponse response = lookUpResponse(sql);
    if (response != null) {
      formats = Formats.TEXT;
      portal = response;
      if (!response.columns().isEmpty()) {
        messages.rowDescription(response.columns(), formats);
      }
      handleExecute();
    }
    handleSync();
  }

  private void handleParse(String name, String sql, ByteBuffer input) {
    FakePostgresResponse response = lookUpResponse(sql);
    if (response != null) {
      List<Integer> parameterTypes =
          IntStream.range(0, input.getShort()).mapToObj(_ -> input.getInt()).toList();
      preparedStatements.put(name, new Prepared(response, parameterTypes));
      messages.writeEmptyMessage('1');
    }
  }

  private void handleBind(ByteBuffer input) {
    readString(input);
    Prepared statement = preparedStatements.get(readString(input));
    if (statement == null) {
      sendError("26000", "there is no such prepared statement");
      return;
    }
    for (int formatsLeft = input.getShort(); formatsLeft > 0; formatsLeft--) {
      input.getShort();
    }
    for (int valuesLeft = input.getShort(); valuesLeft > 0; valuesLeft--) {
      int valueLength = input.getInt();
      input.position(input.position() + Math.max(0, valueLength));
    }
    formats = Formats.read(input);
    portal = statement.answer();
    messages.writeEmptyMessage('2');
  }

  private void handleDescribe(char targetType, String name) {
    Prepared statement = targetType == 'S' ? preparedStatements.get(name) : null;
    FakePostgresResponse boundPortal = targetType == 'P' ? portal : null;
    if (statement != null) {
      messages.parameterDescription(statement.parameters());
      messages.rowDescription(statement.answer().columns(), Formats.TEXT);
    } else if (boundPortal != null) {
      messages.rowDescription(boundPortal.columns(), formats);
    } else {
      sendError("26000", "there is nothing to describe");
    }
  }

  private void handleExecute() {
    FakePostgresResponse response = portal;
    if (response == null) {
      sendError("34000", "there is no portal");
      return;
    }
    response.effect().accept(server.replication());
    response.rows().forEach(row -> messages.dataRow(row, formats, server));
    transactionStatus =
        switch (response.tag()) {
          case "BEGIN" -> 'T';
          case "COMMIT", "ROLLBACK" -> 'I';
          default -> transactionStatus;
        };
    messages.commandComplete(response.tag());
  }

  private void handleClose(char targetType, String name) {
    if (targetType == 'S') {
      preparedStatements.remove(name);
    }
    messages.writeEmptyMessage('3');
  }

  private void handleSync() {
    failed = false;
    messages.readyForQuery(transactionStatus);
  }

  private @Nullable FakePostgresResponse lookUpResponse(String sql) {
    FakePostgresResponse response = FakePostgresResponse.forStatement(sql);
    if (response == null) {
      sendError("0A000", "a stand-in does not know this statement: " + sql);
    }
    return response;
  }

  private void sendError(String sqlState, String message) {
    failed = true;
    messages.errorResponse(sqlState, message);
  }

  private static String readString(ByteBuffer input) {
    int length = 0;
    while (input.get(input.position() + length) != 0) {
      length++;
    }
    byte[] bytes = new byte[length];
    input.get(bytes).get();
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
