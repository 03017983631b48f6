package org.failoverdashboard.bench.servers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes PostgreSQL backend messages (PostgreSQL manual, 55.7 "Message Formats"). */
final class ServerMessages {
  private static final int NULL = -1;

  private final ByteBuffer to;

  ServerMessages(ByteBuffer to) {
    this.to = to;
  }

  /** The only thing that is said without a length. */
  void noEncryption() {
    to.put((byte) 'N');
  }

  void signedIn() {
    int authenticated = begin('R');
    to.putInt(0);
    end(authenticated);
    setting("server_version", "18.0");
    setting("server_encoding", "UTF8");
    setting("client_encoding", "UTF8");
    setting("DateStyle", "ISO, MDY");
    setting("TimeZone", "UTC");
    setting("integer_datetimes", "on");
    setting("standard_conforming_strings", "on");
    int keys = begin('K');
    to.putInt(1).putInt(1);
    end(keys);
  }

  private void setting(String name, String value) {
    int start = begin('S');
    text(name);
    text(value);
    end(start);
  }

  /**
   * @param transaction I outside of one, T inside
   */
  void ready(char transaction) {
    int start = begin('Z');
    to.put((byte) transaction);
    end(start);
  }

  /** A message that is nothing but its type. */
  void bare(char type) {
    end(begin(type));
  }

  void parameters(List<Integer> types) {
    int start = begin('t');
    to.putShort((short) types.size());
    types.forEach(to::putInt);
    end(start);
  }

  void columns(List<FakePostgresResponse.Column> columns, Formats formats) {
    if (columns.isEmpty()) {
      bare('n');
      return;
    }
    int start = begin('T');
    to.putShort((short) columns.size());
    for (int i = 0; i < columns.size(); i++) {
      ColumnType type = columns.get(i).type();
      text("?column?");
      to.putInt(0).putShort((short) 0);
      to.putInt(type.oid()).putShort((short) type.bytes()).putInt(-1);
      to.putShort((short) (formats.binary(i) ? 1 : 0));
    }
    end(start);
  }

  void row(List<FakePostgresResponse.Column> columns, Formats formats, FakePostgres server) {
    int start = begin('D');
    to.putShort((short) columns.size());
    for (int i = 0; i < columns.size(); i++) {
      FakePostgresResponse.Column column = columns.get(i);
      Object value = column.value().apply(server);
      if (value == null) {
        to.putInt(NULL);
        continue;
      }
      int length = to.position();
      to.putInt(0);
      if (formats.binary(i)) {
        column.type().sendBinary(value, to);
      } else {
        column.type().sendText(value, to);
      }
      to.putInt(length, to.position() - length - Integer.BYTES);
    }
    end(start);
  }

  void done(String tag) {
    int start = begin('C');
    text(tag);
    end(start);
  }

  void error(String sqlState, String message) {
    int start = begin('E');
    field('S', "ERROR");
    field('V', "ERROR");
    field('C', sqlState);
    field('M', message);
    to.put((byte) 0);
    end(start);
  }

  private void field(char name, String value) {
    to.put((byte) name);
    text(value);
  }

  private void text(String text) {
    to.put(text.getBytes(StandardCharsets.UTF_8)).put((byte) 0);
  }

  private int begin(char type) {
    to.put((byte) type).putInt(0);
    return to.position() - Integer.BYTES;
  }

  /** The length counts itself, and not the type. */
  private void end(int start) {
    to.putInt(start, to.position() - start);
  }

  /**
   * Which columns of an answer a client wants in binary.
   *
   * @param bits one for each column, the first in the lowest; there are never more than 64 here
   */
  record Formats(long bits) {
    static final Formats TEXT = new Formats(0);

    /** Reads them as they end a Bind: none for text, one for all columns, or one for each. */
    static Formats read(ByteBuffer from) {
      int count = from.getShort();
      if (count == 1) {
        return new Formats(from.getShort() == 1 ? -1 : 0);
      }
      long bits = 0;
      for (int i = 0; i < count; i++) {
        bits |= (long) from.getShort() << i;
      }
      return new Formats(bits);
    }

    boolean binary(int column) {
      return (bits >>> column & 1) == 1;
    }
  }
}
