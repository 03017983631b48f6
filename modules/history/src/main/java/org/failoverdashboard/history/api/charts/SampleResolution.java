package org.failoverdashboard.history.api.charts;

import java.time.Duration;
import java.util.List;

/** The resolution of stored samples: raw, per minute or per hour. */
public enum SampleResolution {
  RAW("sample", Duration.ofSeconds(1)),
  MINUTE("sample_minute", Duration.ofMinutes(1)),
  HOUR("sample_hour", Duration.ofHours(1));

  private final String table;
  private final Duration width;

  SampleResolution(String table, Duration width) {
    this.table = table;
    this.width = width;
  }

  public String table() {
    return table;
  }

  /** How much time one row stands for. */
  public Duration width() {
    return width;
  }

  /** This one, then the finer ones down to raw samples. */
  public List<SampleResolution> andFiner() {
    return switch (this) {
      case HOUR -> List.of(HOUR, MINUTE, RAW);
      case MINUTE -> List.of(MINUTE, RAW);
      case RAW -> List.of(RAW);
    };
  }
}
