package org.failoverdashboard.embedded;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Every password that the control database's superuser has had or is about to get. A standby can
 * have any of them, depending on the WAL that it has replayed. Histories merge in any order, so
 * members that start a rotation at the same time agree on the newest password.
 *
 * @param entries each is GENERATION.PASSWORD; release 0.2.0 wrote none
 */
public record PasswordHistory(List<String> entries) {
  static final PasswordHistory NONE = new PasswordHistory(List.of());
  private static final int GENERATION_DIGITS = 6;

  public PasswordHistory {
    entries = entries.stream().distinct().sorted().toList();
    if (!entries.stream().allMatch(it -> it.matches("\\d{" + GENERATION_DIGITS + "}\\..+"))) {
      throw new EmbeddedServerException(
          "control.password.history in secrets.properties is invalid. Restore the file from a backup, or copy it from another member.");
    }
  }

  /** Returns the passwords, oldest first. */
  public List<String> passwords() {
    return entries.stream().map(it -> it.substring(GENERATION_DIGITS + 1)).toList();
  }

  PasswordHistory append(String password) {
    int generation =
        entries.isEmpty()
            ? 0
            : Integer.parseInt(entries.getLast().substring(0, GENERATION_DIGITS)) + 1;
    return merge(
        new PasswordHistory(List.of(String.format(Locale.ROOT, "%06d.%s", generation, password))));
  }

  PasswordHistory merge(PasswordHistory other) {
    return new PasswordHistory(Stream.concat(entries.stream(), other.entries.stream()).toList());
  }

  @Override
  public String toString() {
    return "PasswordHistory[***]";
  }
}
