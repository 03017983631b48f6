package org.failoverdashboard.access.domain;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import org.failoverdashboard.regions.api.secrets.Sha256;

/**
 * Passwords that were stolen elsewhere and that everybody tries: those of twelve characters and
 * more among the most frequent million of the ten million that Mark Burnett published (SecLists,
 * MIT licence), without regard to capitals.
 *
 * <p>Of each only the first 48 bits of its SHA-256 are kept, in order: some 350 kB in memory, and
 * nobody reads other people's passwords here. One that is none of them is taken for one in a case
 * out of six thousand million.
 */
final class BreachedPasswords {
  static final int FINGERPRINT_BYTES = 6;
  private static final String FILE = "breached-passwords.bin";
  private static final int UNUSED_BITS = Long.SIZE - FINGERPRINT_BYTES * Byte.SIZE;
  private static final long[] KNOWN = read();

  private BreachedPasswords() {}

  static boolean contain(String password) {
    return Arrays.binarySearch(KNOWN, fingerprint(password)) >= 0;
  }

  static int count() {
    return KNOWN.length;
  }

  /** What is kept of a password: never negative, so that order is that of the bytes. */
  static long fingerprint(String password) {
    byte[] hash = Sha256.of(password.toLowerCase(Locale.ROOT));
    return ByteBuffer.wrap(hash).getLong() >>> UNUSED_BITS;
  }

  private static long[] read() {
    try (InputStream in = BreachedPasswords.class.getResourceAsStream(FILE)) {
      if (in == null) {
        throw new IllegalStateException(FILE + " is missing beside BreachedPasswords.");
      }
      byte[] bytes = in.readAllBytes();
      long[] known = new long[bytes.length / FINGERPRINT_BYTES];
      for (int i = 0; i < bytes.length; i++) {
        int at = i / FINGERPRINT_BYTES;
        known[at] = known[at] << Byte.SIZE | Byte.toUnsignedLong(bytes[i]);
      }
      return known;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
