package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BreachedPasswordsTest {
  private static final String LIST_PROPERTY = "breached.list";
  private static final Path FILE =
      Path.of("src/main/resources/org/failoverdashboard/access/domain/breached-passwords.bin");

  @ParameterizedTest
  @ValueSource(strings = {"1qaz2wsx3edc", "1QAZ2wsx3EDC", "qwerty123456", "sonyericsson"})
  void findsBreachedPasswordsIgnoringCase(String password) {
    assertThat(BreachedPasswords.contains(password)).isTrue();
    assertThat(PasswordRules.refusal(password, "jane"))
        .hasValueSatisfying(reason -> assertThat(reason).contains("breached passwords"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"correct horse battery", "given by somebody else 1", "1qaz2wsx3edcx", ""})
  void doesNotFindUnlistedPasswords(String password) {
    assertThat(BreachedPasswords.contains(password)).isFalse();
  }

  @Test
  void fileContainsFortyThousandSortedFingerprints() throws IOException {
    assertThat(BreachedPasswords.count()).isGreaterThan(40_000);
    assertThat(Files.size(FILE))
        .isEqualTo((long) BreachedPasswords.count() * BreachedPasswords.FINGERPRINT_BYTES);
    assertThat(fingerprints(Files.readAllBytes(FILE))).isSorted().doesNotHaveDuplicates();
  }

  private static long[] fingerprints(byte[] bytes) {
    long[] fingerprints = new long[bytes.length / BreachedPasswords.FINGERPRINT_BYTES];
    for (int i = 0; i < fingerprints.length; i++) {
      int from = i * BreachedPasswords.FINGERPRINT_BYTES;
      byte[] fingerprintBytes =
          Arrays.copyOfRange(bytes, from, from + BreachedPasswords.FINGERPRINT_BYTES);
      fingerprints[i] =
          ByteBuffer.allocate(Long.BYTES).putShort((short) 0).put(fingerprintBytes).getLong(0);
    }
    return fingerprints;
  }

  /** Writes the file anew from a list of passwords, one a line. */
  @Test
  @EnabledIfSystemProperty(named = LIST_PROPERTY, matches = ".+")
  void generatesFileFromPasswordList() throws IOException {
    Path list = Path.of(Objects.requireNonNull(System.getProperty(LIST_PROPERTY)));
    try (Stream<String> lines = Files.lines(list);
        var out = Files.newOutputStream(FILE)) {
      lines
          .filter(line -> line.codePointCount(0, line.length()) >= PasswordRules.MIN_LENGTH)
          .filter(line -> line.codePointCount(0, line.length()) <= PasswordRules.MAX_LENGTH)
          .mapToLong(BreachedPasswords::fingerprint)
          .sorted()
          .distinct()
          .forEach(fingerprint -> {
            try {
              byte[] longBytes = ByteBuffer.allocate(Long.BYTES).putLong(fingerprint).array();
              out.write(
                  longBytes,
                  Long.BYTES - BreachedPasswords.FINGERPRINT_BYTES,
                  BreachedPasswords.FINGERPRINT_BYTES);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }
}
