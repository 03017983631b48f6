package org.failoverdashboard.bench.servers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes PostgreSQL backend messages (PostgreSQL manual, 55.7 "Message Formats"). */
final class ServerMessages {
  private static final int NULL_LENGTH = -1;

  private final ByteBuffer buffer;

  ServerMessages(ByteBuffer buffer) {
    this.buffer = buffer;
  }

  /** The only thing that is said without a length. */
  void rejectEncryption() {
    buffer.put((byte) 'N');
  }

  void authenticationOk() {
    int messageStart = beginMessage('R');
    buffer.putInt(0);
    endMessage(messageStart);
    writeParameterStatus("server_version", "18.0");
    writeParameterStatus("server_encoding", "UTF8");
    writeParameterStatus("client_encoding", "UTF8");
    writeParameterStatus("DateStyle", "ISO, MDY");
    writeParameterStatus("TimeZone", "UTC");
    writeParameterStatus("integer_datetimes", "on");
    writeParameterStatus("standard_conforming_strings", "on");
    int keyDataStart = beginMessage('K');
    buffer.putInt(1).putInt(1);
    endMessage(keyDataStart);
  }

  private void writeParameterStatus(String name, String value) {
    int messageStart = beginMessage('S');
    writeString(name);
    writeString(value);
    endMessage(messageStart);
  }

  /**
   * @param transactionStatus I outside of one, T inside
   */
  void readyForQuery(char transactionStatus) {
    int messageStart = beginMessage('Z');
    buffer.put((byte) transactionStatus);
    endMessage(messageStart);
  }

  /** A message that is nothing but its type. */
  void writeEmptyMessage(char type) {
    endMessage(beginMessage(type));
  }

  void parameterDescription(List<Integer> types) {
    int messageStart = beginMessage('t');
    buffer.putShort((short) types.size());
    types.forEach(buffer::putInt);
    endMessage(messageStart);
  }

  void rowDescription(List<FakePostgresResponse.Column> columns, Formats formats) {
    if (columns.isEmpty()) {
      writeEmptyMessage('n');
      return;
    }
    int messageStart = beginMessage('T');
    buffer.putShort((short) columns.size());
    for (int i = 0; i < columns.size(); i++) {
      ColumnType type = columns.get(i).type();
      writeString(columns.get(i).name());
      buffer.putInt(0).putShort((short) 0);
      buffer.putInt(type.oid()).putShort((short) type.bytes()).putInt(-1);
      buffer.putShort((short) (formats.isBinary(i) ? 1 : 0));
    }
    endMessage(messageStart);
  }

  void dataRow(List<FakePostgresResponse.Column> columns, Formats formats, FakePostgres server) {
    int messageStart = beginMessage('D');
    buffer.putShort((short) columns.size());
    for (int i = 0; i < columns.size(); i++) {
      FakePostgresResponse.Column column = columns.get(i);
      Object value = column.value().apply(server);
      if (value == null) {
        buffer.putInt(NULL_LENGTH);
        continue;
      }
      int lengthOffset = buffer.position();
      buffer.putInt(0);
      if (formats.isBinary(i)) {
        column.type().sendBinary(value, buffer);
      } else {
        column.type().sendText(value, buffer);
      }
      buffer.putInt(lengthOffset, buffer.position() - lengthOffset - Integer.BYTES);
    }
    endMessage(messageStart);
  }

  void commandComplete(String tag) {
    int messageStart = beginMessage('C');
    writeString(tag);
    endMessage(messageStart);
  }

  void errorResponse(String sqlState, String message) {
    int messageStart = beginMessage('E');
    writeField('S', "ERROR");
    writeField('V', "ERROR");
    writeField('C', sqlState);
    writeField('M', message);
    buffer.put((byte) 0);
    endMessage(messageStart);
  }

  private void writeField(char name, String value) {
    buffer.put((byte) name);
    writeString(value);
  }

  private void writeString(String text) {
    buffer.put(text.getBytes(StandardCharsets.UTF_8)).put((byte) 0);
  }

  private int beginMessage(char type) {
    buffer.put((byte) type).putInt(0);
    return buffer.position() - Integer.BYTES;
  }

  /** The length counts itself, and not the type. */
  private void endMessage(int start) {
    buffer.putInt(start, buffer.position() - start);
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
      int formatCount = from.getShort();
      if (formatCount == 1) {
        return new Formats(from.getShort() == 1 ? -1 : 0);
      }
      long formatBits = 0;
      for (int i = 0; i < formatCount; i++) {
        formatBits |= (long) from.getShort() << i;
      }
      return new Formats(formatBits);
    }

    boolean isBinary(int column) {
      return (bits >>> column & 1) == 1;
    }
  }
}
