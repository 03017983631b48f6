package org.failoverdashboard.access.domain;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * A case-insensitive blocklist of breached passwords. It holds those with at least twelve
 * characters among the most frequent million of the ten million that Mark Burnett published
 * (SecLists, MIT licence).
 *
 * <p>Only the first 48 bits of each SHA-256 hash are kept, sorted. This takes about 350 kB and
 * ships no readable password. The false positive rate is one in six billion.
 */
final class BreachedPasswords {
  static final int FINGERPRINT_BYTES = 6;
  private static final String RESOURCE_NAME = "breached-passwords.bin";
  private static final int UNUSED_BITS = Long.SIZE - FINGERPRINT_BYTES * Byte.SIZE;
  private static final long[] FINGERPRINTS = loadFingerprints();

  private BreachedPasswords() {}

  static boolean contains(String password) {
    return Arrays.binarySearch(FINGERPRINTS, fingerprint(password)) >= 0;
  }

  static int count() {
    return FINGERPRINTS.length;
  }

  /** Returns the hash prefix. It is never negative, so numeric order equals byte order. */
  static long fingerprint(String password) {
    byte[] hash = Sha256.of(password.toLowerCase(Locale.ROOT));
    return ByteBuffer.wrap(hash).getLong() >>> UNUSED_BITS;
  }

  private static long[] loadFingerprints() {
    try (InputStream in = BreachedPasswords.class.getResourceAsStream(RESOURCE_NAME)) {
      if (in == null) {
        throw new IllegalStateException(RESOURCE_NAME + " is missing from the class path.");
      }
      byte[] bytes = in.readAllBytes();
      long[] fingerprints = new long[bytes.length / FINGERPRINT_BYTES];
      for (int i = 0; i < bytes.length; i++) {
        int index = i / FINGERPRINT_BYTES;
        fingerprints[index] = fingerprints[index] << Byte.SIZE | Byte.toUnsignedLong(bytes[i]);
      }
      return fingerprints;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
