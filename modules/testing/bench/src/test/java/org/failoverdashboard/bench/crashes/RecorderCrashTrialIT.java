package org.failoverdashboard.bench.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.launcher.CommandContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever is killed at whatever moment: what was answered for is there once. */
@Tag("storage")
class RecorderCrashTrialIT {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  @Test
  @Timeout(150)
  void acknowledgedEventsAreStoredOnceAfterFewKills() throws Exception {
    assertNoEventsLost(3);
  }

  private static void assertNoEventsLost(int kills) throws Exception {
    long seed = Long.getLong("history.seed", 1);
    OUT.println("RecorderCrashTrialIT: -Dhistory.seed=" + seed);
    Path directory = Files.createTempDirectory("failover-kills");
    // A server that runs as another user has to get through.
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    try {
      CrashTrialResult result =
          new RecorderCrashTrial(directory, seed, CommandContext.ofProcess()).run(kills);
      OUT.println(result.table());

      assertThat(result.missing()).as(result.table()).isZero();
      assertThat(result.twice()).as(result.table()).isZero();
      assertThat(result.chainHolds()).as(result.table()).isTrue();
      assertThat(result.answered()).isPositive();
    } finally {
      BinaryCache.deleteTree(directory);
    }
  }
}
