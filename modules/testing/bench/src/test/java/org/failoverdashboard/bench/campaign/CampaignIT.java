package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs fixed seeds of {@code ./failover bench campaign}. */
@Tag("campaign")
@Tag("fault")
@Timeout(1_500)
final class CampaignIT {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--instances 1 --seed 1,7 --from-round 3 --rounds 3 | 6",
        "--instances 3 --seed 9 --rounds 2 | 2"
      })
  void allClaimsHold(String options, int rounds, @TempDir Path directory)
      throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process campaign =
        new ProcessBuilder(("../../../failover bench campaign " + options).split(" ", -1))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int status = campaign.waitFor();
      assertThat(Files.readString(output)).contains("All claims held in " + rounds + " rounds.");
      assertThat(status).isZero();
    } finally {
      campaign.destroy();
    }
  }
}
