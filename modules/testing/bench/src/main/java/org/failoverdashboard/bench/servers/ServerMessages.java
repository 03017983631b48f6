package org.failoverdashboard.bench.servers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes PostgreSQL backend messages (PostgreSQL manual, 55.7 "Message Formats"). */
final class ServerMessages {
  private static final int NULL_LENGTH = -1;

  private final ByteBuffer to;

  ServerMessages(ByteBuffer to) {
    this.to = to;
  }

  /** The only thing that is said without a length. */
  void rejectEncryption() {
    to.put((byte) 'N');
  }

  void authenticationOk() {
    int start = beginMessage('R');
    to.putInt(0);
    endMessage(start);
    parameterStatus("server_version", "18.0");
    parameterStatus("server_encoding", "UTF8");
    parameterStatus("client_encoding", "UTF8");
    parameterStatus("DateStyle", "ISO, MDY");
    parameterStatus("TimeZone", "UTC");
    parameterStatus("integer_datetimes", "on");
    parameterStatus("standard_conforming_strings", "on");
    int keys = beginMessage('K');
    to.putInt(1).putInt(1);
    endMessage(keys);
  }

  private void parameterStatus(String name, String value) {
    int start = beginMessage('S');
    writeString(name);
    writeString(value);
    endMessage(start);
  }

  /**
   * @param transactionStatus I outside of one, T inside
   */
  void readyForQuery(char transactionStatus) {
    int start = beginMessage('Z');
    to.put((byte) transactionStatus);
    endMessage(start);
  }

  /** A message that is nothing but its type. */
  void writeEmptyMessage(char type) {
    endMessage(beginMessage(type));
  }

  void parameterDescription(List<Integer> types) {
    int start = beginMessage('t');
    to.putShort((short) types.size());
    types.forEach(to::putInt);
    endMessage(start);
  }

  void rowDescription(List<FakePostgresResponse.Column> columns, Formats formats) {
    if (columns.isEmpty()) {
      writeEmptyMessage('n');
      return;
    }
    int start = beginMessage('T');
    to.putShort((short) columns.size());
    for (int i = 0; i < columns.size(); i++) {
      ColumnType type = columns.get(i).type();
      writeString("?column?");
      to.putInt(0).putShort((short) 0);
      to.putInt(type.oid()).putShort((short) type.bytes()).putInt(-1);
      to.putShort((short) (formats.isBinary(i) ? 1 : 0));
    }
    endMessage(start);
  }

  void dataRow(List<FakePostgresResponse.Column> columns, Formats formats, FakePostgres server) {
    int start = beginMessage('D');
    to.putShort((short) columns.size());
    for (int i = 0; i < columns.size(); i++) {
      FakePostgresResponse.Column column = columns.get(i);
      Object value = column.value().apply(server);
      if (value == null) {
        to.putInt(NULL_LENGTH);
        continue;
      }
      int length = to.position();
      to.putInt(0);
      if (formats.isBinary(i)) {
        column.type().sendBinary(value, to);
      } else {
        column.type().sendText(value, to);
      }
      to.putInt(length, to.position() - length - Integer.BYTES);
    }
    endMessage(start);
  }

  void commandComplete(String tag) {
    int start = beginMessage('C');
    writeString(tag);
    endMessage(start);
  }

  void errorResponse(String sqlState, String message) {
    int start = beginMessage('E');
    writeField('S', "ERROR");
    writeField('V', "ERROR");
    writeField('C', sqlState);
    writeField('M', message);
    to.put((byte) 0);
    endMessage(start);
  }

  private void writeField(char name, String value) {
    to.put((byte) name);
    writeString(value);
  }

  private void writeString(String text) {
    to.put(text.getBytes(StandardCharsets.UTF_8)).put((byte) 0);
  }

  private int beginMessage(char type) {
    to.put((byte) type).putInt(0);
    return to.position() - Integer.BYTES;
  }

  /** The length counts itself, and not the type. */
  private void endMessage(int start) {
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

    boolean isBinary(int column) {
      return (bits >>> column & 1) == 1;
    }
  }
}
