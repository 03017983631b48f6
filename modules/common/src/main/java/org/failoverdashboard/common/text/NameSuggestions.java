package org.failoverdashboard.common.text;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Suggests the closest known name for a misspelled one. */
public final class NameSuggestions {
  private NameSuggestions() {}

  /** Returns the name with the smallest edit distance, or empty if there are no names. */
  public static Optional<String> nearest(String input, Stream<String> candidates) {
    return candidates.min(Comparator.comparingInt(candidate -> distance(input, candidate)));
  }

  /** Returns the Levenshtein distance. */
  public static int distance(String first, String other) {
    int[] row = new int[other.length() + 1];
    for (int column = 0; column < row.length; column++) {
      row[column] = column;
    }
    for (int i = 1; i <= first.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int substitutionCost = diagonal + (first.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitutionCost, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[other.length()];
  }
}
