package org.failoverdashboard.core.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** What another version has written. */
class RecordMapsTest {
  public record Figures(boolean on, int count, long bytes, double share) {
    public Figures {
      if (count < 0) {
        throw new IllegalArgumentException("a count is not negative");
      }
    }
  }

  public record Promise(DataLoss loss) {}

  @Test
  void missingPrimitivesAreReadAsZero() {
    assertThat(RecordMaps.read(Map.of(), Figures.class)).isEqualTo(new Figures(false, 0, 0, 0));
  }

  @Test
  void constructorErrorIsIncludedInTheMessage() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RecordMaps.read(Map.of("count", -1), Figures.class))
        .withMessageContaining("a count is not negative");
  }

  @Test
  void unknownSealedSubtypeIsRejectedWithItsName() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RecordMaps.read(Map.of("loss", Map.of("is", "Total")), Promise.class))
        .withMessage("Unknown DataLoss: Total");
  }
}
