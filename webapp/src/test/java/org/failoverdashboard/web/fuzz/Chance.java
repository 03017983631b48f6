package org.failoverdashboard.web.fuzz;

import java.util.List;
import java.util.Random;

/** Chance from a seed: the same seed makes the same requests. */
final class Chance {
  private final Random random;

  Chance(long seed) {
    random = new Random(seed);
  }

  boolean oneIn(int odds) {
    return random.nextInt(odds) == 0;
  }

  /** From 0 on, below the bound. */
  int nextInt(int bound) {
    return random.nextInt(bound);
  }

  long nextLong() {
    return random.nextLong();
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
