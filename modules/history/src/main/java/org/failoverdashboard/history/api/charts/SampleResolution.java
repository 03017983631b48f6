package org.failoverdashboard.history.api.charts;

import java.time.Duration;
import java.util.List;

/** The resolution of stored samples: raw, per minute or per hour. */
public enum SampleResolution {
  RAW("sample", Duration.ofSeconds(1)),
  MINUTE("sample_minute", Duration.ofMinutes(1)),
  HOUR("sample_hour", Duration.ofHours(1));

  private final String tableName;
  private final Duration bucketWidth;

  SampleResolution(String tableName, Duration bucketWidth) {
    this.tableName = tableName;
    this.bucketWidth = bucketWidth;
  }

  public String table() {
    return tableName;
  }

  /** How much time one row stands for. */
  public Duration width() {
    return bucketWidth;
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
