package org.failoverdashboard.common.time;

import java.util.UUID;
import java.util.random.RandomGenerator;

/** Generates UUIDv7 values (RFC 9562, section 5.7): 48 bits of milliseconds, then random bits. */
public final class UuidV7 implements IdGenerator {
  private final Time time;
  private final RandomGenerator random;

  public UuidV7(Time time, RandomGenerator random) {
    this.time = time;
    this.random = random;
  }

  @Override
  public UUID next() {
    long versionBits = 0x7000L | random.nextLong() & 0x0FFFL;
    long highBits = time.now().toEpochMilli() << 16 | versionBits;
    long lowBits = 0x8000_0000_0000_0000L | random.nextLong() >>> 2;
    return new UUID(highBits, lowBits);
  }
}
