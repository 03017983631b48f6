package org.failoverdashboard.bench.campaign;

import java.util.Locale;

/** The values of {@code synchronous_goal} that {@code bench loss-limit} compares. */
enum Goal {
  NODE,
  BOUNDED,
  REGION;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
