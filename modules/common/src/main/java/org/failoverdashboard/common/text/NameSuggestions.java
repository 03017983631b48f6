package org.failoverdashboard.common.text;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Suggests the closest known name for a misspelled one. */
public final class NameSuggestions {
  private NameSuggestions() {}

  /** Returns the name with the smallest edit distance, or empty if there are no names. */
  public static Optional<String> nearest(String written, Stream<String> known) {
    return known.min(Comparator.comparingInt(each -> distance(written, each)));
  }

  /** Returns the Levenshtein distance. */
  public static int distance(String one, String other) {
    int[] row = new int[other.length() + 1];
    for (int at = 0; at < row.length; at++) {
      row[at] = at;
    }
    for (int i = 1; i <= one.length(); i++) {
      int corner = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int changed = corner + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        corner = row[j];
        row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[other.length()];
  }
}
