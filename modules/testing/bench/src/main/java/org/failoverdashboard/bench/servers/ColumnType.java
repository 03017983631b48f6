package org.failoverdashboard.bench.servers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Types of PostgreSQL, and how their values are sent. */
enum ColumnType {
  BOOL(16, 1),
  INT4(23, 4),
  TEXT(25, -1),
  /** A type that the driver always requests as text. */
  NAME_ARRAY(1003, -1),
  TIMESTAMPTZ(1184, 8);

  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSx", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** From where the server counts (PostgreSQL's timestamp.h). */
  private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

  private final int oid;
  private final int sizeBytes;

  /**
   * @param oid in pg_type
   * @param sizeBytes of a value; -1 where they differ
   */
  ColumnType(int oid, int sizeBytes) {
    this.oid = oid;
    this.sizeBytes = sizeBytes;
  }

  int oid() {
    return oid;
  }

  int bytes() {
    return sizeBytes;
  }

  void sendText(Object value, ByteBuffer to) {
    String text =
        switch (this) {
          case BOOL -> (Boolean) value ? "t" : "f";
          case INT4, TEXT, NAME_ARRAY -> value.toString();
          case TIMESTAMPTZ -> TIMESTAMP_FORMAT.format((Instant) value);
        };
    to.put(text.getBytes(StandardCharsets.UTF_8));
  }

  void sendBinary(Object value, ByteBuffer to) {
    switch (this) {
      case BOOL -> to.put((byte) ((Boolean) value ? 1 : 0));
      case INT4 -> to.putInt((Integer) value);
      case TEXT, NAME_ARRAY -> sendText(value, to);
      case TIMESTAMPTZ -> to.putLong(ChronoUnit.MICROS.between(POSTGRES_EPOCH, (Instant) value));
    }
  }
}
