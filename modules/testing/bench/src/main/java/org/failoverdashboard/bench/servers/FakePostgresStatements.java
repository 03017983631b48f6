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
  private final ServerMessages say;
  private final Map<String, Prepared> prepared = new HashMap<>();
  private @Nullable FakePostgresResponse portal;
  private Formats formats = Formats.TEXT;

  /** After an error everything up to the next Sync is passed over. */
  private boolean failed;

  private char transaction = 'I';

  FakePostgresStatements(FakePostgres server, ServerMessages say) {
    this.server = server;
    this.say = say;
  }

  /**
   * Answers one message; how much of it was read does not matter.
   *
   * @return false when the client says good-bye, or what no stand-in understands
   */
  boolean answer(char type, ByteBuffer heard) {
    if (failed && type != 'S' && type != 'X') {
      return true;
    }
    switch (type) {
      case 'Q' -> query(text(heard));
      case 'P' -> parse(text(heard), text(heard), heard);
      case 'B' -> bind(heard);
      case 'D' -> describe((char) heard.get(), text(heard));
      case 'E' -> execute();
      case 'C' -> close((char) heard.get(), text(heard));
      case 'S' -> sync();
      // Flush: whatever was said is sent anyway.
      case 'H' -> {}
      default -> {
        return false;
      }
    }
    return true;
  }

  private void query(String sql) {
    FakePostgresResponse answer = known(sql);
    if (answer != null) {
      formats = Formats.TEXT;
      portal = answer;
      if (!answer.columns().isEmpty()) {
        say.columns(answer.columns(), formats);
      }
      execute();
    }
    sync();
  }

  private void parse(String name, String sql, ByteBuffer rest) {
    FakePostgresResponse answer = known(sql);
    if (answer != null) {
      List<Integer> types =
          IntStream.range(0, rest.getShort()).mapToObj(_ -> rest.getInt()).toList();
      prepared.put(name, new Prepared(answer, types));
      say.bare('1');
    }
  }

  private void bind(ByteBuffer heard) {
    text(heard);
    Prepared statement = prepared.get(text(heard));
    if (statement == null) {
      fail("26000", "there is no such prepared statement");
      return;
    }
    for (int formatsLeft = heard.getShort(); formatsLeft > 0; formatsLeft--) {
      heard.getShort();
    }
    for (int valuesLeft = heard.getShort(); valuesLeft > 0; valuesLeft--) {
      int length = heard.getInt();
      heard.position(heard.position() + Math.max(0, length));
    }
    formats = Formats.read(heard);
    portal = statement.answer();
    say.bare('2');
  }

  private void describe(char what, String name) {
    Prepared statement = what == 'S' ? prepared.get(name) : null;
    FakePostgresResponse bound = what == 'P' ? portal : null;
    if (statement != null) {
      say.parameters(statement.parameters());
      say.columns(statement.answer().columns(), Formats.TEXT);
    } else if (bound != null) {
      say.columns(bound.columns(), formats);
    } else {
      fail("26000", "there is nothing to describe");
    }
  }

  private void execute() {
    FakePostgresResponse answer = portal;
    if (answer == null) {
      fail("34000", "there is no portal");
      return;
    }
    if (answer.hasRow()) {
      say.row(answer.columns(), formats, server);
    }
    transaction =
        switch (answer.tag()) {
          case "BEGIN" -> 'T';
          case "COMMIT", "ROLLBACK" -> 'I';
          default -> transaction;
        };
    say.done(answer.tag());
  }

  private void close(char what, String name) {
    if (what == 'S') {
      prepared.remove(name);
    }
    say.bare('3');
  }

  private void sync() {
    failed = false;
    say.ready(transaction);
  }

  private @Nullable FakePostgresResponse known(String sql) {
    FakePostgresResponse answer = FakePostgresResponse.to(sql);
    if (answer == null) {
      fail("0A000", "a stand-in does not know this statement: " + sql);
    }
    return answer;
  }

  private void fail(String sqlState, String message) {
    failed = true;
    say.error(sqlState, message);
  }

  private static String text(ByteBuffer heard) {
    int length = 0;
    while (heard.get(heard.position() + length) != 0) {
      length++;
    }
    byte[] bytes = new byte[length];
    heard.get(bytes).get();
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
