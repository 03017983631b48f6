package org.failoverdashboard.monitoring.internal.redis;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.Encoder;

/**
 * Encodes strings into buffers that the garbage collector frees. Redisson does not always release
 * the buffers of a failed batch, so its own codec leaks direct memory during a Redis outage.
 */
final class HeapStringCodec extends StringCodec {
  @Override
  public Encoder getValueEncoder() {
    return value -> Unpooled.wrappedBuffer(value.toString().getBytes(StandardCharsets.UTF_8));
  }
}
