package org.failoverdashboard.history.internal.samples;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Encodes samples in the journal's fixed-length format, without commit latency and lag stages. */
public final class SampleCodec {
  /** A node's id, a time, four values and what is known. */
  static final int SAMPLE_BYTES = 16 + 8 + 4 * 8 + 1;

  private static final int AVAILABLE_FLAG = 1;
  private static final int LAG_BYTES_FLAG = 2;
  private static final int LAG_MS_FLAG = 4;
  private static final int LATENCY_MS_FLAG = 8;
  private static final int WAL_RATE_FLAG = 16;

  private SampleCodec() {}

  public static byte[] write(List<NodeSample> samples) {
    ByteBuffer buffer = ByteBuffer.allocate(samples.size() * SAMPLE_BYTES);
    for (NodeSample sample : samples) {
      UUID node = sample.node().value();
      buffer.putLong(node.getMostSignificantBits()).putLong(node.getLeastSignificantBits());
      buffer.putLong(ChronoUnit.MICROS.between(Instant.EPOCH, sample.at()));
      buffer.putLong(sample.lagBytes() == null ? 0 : sample.lagBytes());
      buffer.putDouble(orZero(sample.lagMs()));
      buffer.putDouble(orZero(sample.latencyMs()));
      buffer.putDouble(orZero(sample.walRate()));
      buffer.put((byte) encodeFlags(sample));
    }
    return buffer.array();
  }

  public static List<NodeSample> read(byte[] bytes) {
    if (bytes.length % SAMPLE_BYTES != 0) {
      throw new IllegalArgumentException(
          bytes.length + " bytes is not a multiple of the sample size");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    List<NodeSample> samples = new ArrayList<>(bytes.length / SAMPLE_BYTES);
    while (buffer.hasRemaining()) {
      samples.add(readSample(buffer));
    }
    return samples;
  }

  private static NodeSample readSample(ByteBuffer buffer) {
    NodeId node = new NodeId(new UUID(buffer.getLong(), buffer.getLong()));
    Instant sampledAt = Instant.EPOCH.plus(buffer.getLong(), ChronoUnit.MICROS);
    long lagBytes = buffer.getLong();
    double lagMs = buffer.getDouble();
    double latencyMs = buffer.getDouble();
    double walRate = buffer.getDouble();
    int flags = buffer.get();
    return new NodeSample(
        node,
        sampledAt,
        (flags & AVAILABLE_FLAG) != 0,
        (flags & LAG_BYTES_FLAG) == 0 ? null : Long.valueOf(lagBytes),
        (flags & LAG_MS_FLAG) == 0 ? null : Double.valueOf(lagMs),
        (flags & LATENCY_MS_FLAG) == 0 ? null : Double.valueOf(latencyMs),
        (flags & WAL_RATE_FLAG) == 0 ? null : Double.valueOf(walRate));
  }

  private static int encodeFlags(NodeSample sample) {
    return (sample.available() ? AVAILABLE_FLAG : 0)
        | (sample.lagBytes() == null ? 0 : LAG_BYTES_FLAG)
        | (sample.lagMs() == null ? 0 : LAG_MS_FLAG)
        | (sample.latencyMs() == null ? 0 : LATENCY_MS_FLAG)
        | (sample.walRate() == null ? 0 : WAL_RATE_FLAG);
  }

  private static double orZero(@Nullable Double value) {
    return value == null ? 0 : value;
  }
}
