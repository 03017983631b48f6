package org.failoverdashboard.bench.crashes;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;

/**
 * The result of a crash durability test.
 *
 * @param seed determines the kills
 * @param answered acknowledged events
 * @param unanswered interrupted or rejected calls, whose events may or may not be stored
 * @param stored all stored events
 * @param missing acknowledged but not stored
 * @param twice stored more than once
 * @param chainHolds whether the hash chains are intact
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record CrashTrialResult(
    long seed,
    int programKills,
    int databaseKills,
    long answered,
    long unanswered,
    long stored,
    long missing,
    long twice,
    boolean chainHolds) {

  /** Every event that was answered for is there once, and the chain verifies. */
  public boolean kept() {
    return missing == 0 && twice == 0 && chainHolds && answered > 0;
  }

  /** As a table. */
  public String table() {
    return """
    %-46s %,12d
    %-46s %,12d
    %-46s %,12d
    %-46s %,12d
    %-46s %,12d
    %-46s %,12d
    %-46s %,12d
    %-46s %12s\
    """
        .formatted(
            "the instance was killed (seed " + seed + ")",
            programKills,
            "the control database was killed",
            databaseKills,
            "calls acknowledged",
            answered,
            "calls interrupted or rejected",
            unanswered,
            "their events stored",
            stored,
            "acknowledged but missing",
            missing,
            "stored more than once",
            twice,
            "every hash chain is intact",
            chainHolds ? "yes" : "NO");
  }
}
