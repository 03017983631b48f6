package org.failoverdashboard.history.internal.samples;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.history.api.charts.SampleLevel;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.history.domain.charts.Levels;
import org.failoverdashboard.regions.api.OneInstance;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Runs partition creation, rollup and retention for samples. All instances can run it safely.
 *
 * <p>Samples are retained from one hour before the oldest open incident.
 */
@OneInstance
public final class SampleUpkeep {
  private static final Logger LOG = System.getLogger(SampleUpkeep.class.getName());

  private static final int BUCKETS = 500;

  /** How a cluster did before an incident belongs to it. */
  private static final Duration BEFORE_INCIDENT = Duration.ofHours(1);

  private final DataSource control;
  private final Incidents incidents;
  private final Levels levels;
  private final Time time;
  private final SamplePartitions partitions;
  private final RollUp rollUp;

  @Inject
  public SampleUpkeep(DataSource control, Incidents incidents, Levels levels, Time time) {
    this.control = control;
    this.incidents = incidents;
    this.levels = levels;
    this.time = time;
    this.partitions = new SamplePartitions(control);
    this.rollUp = new RollUp(control);
  }

  /** Makes the partitions of the days to come, so that a failure to do it shows long before. */
  public void makeAhead() throws SQLException {
    Instant now = time.now();
    for (SampleLevel level : SampleLevel.values()) {
      partitions.make(level, now.minus(Duration.ofDays(1)), now.plus(ahead(level)));
    }
  }

  /** Runs the pending rollups and returns the number of buckets processed. */
  public int rollUp() throws SQLException {
    return rollUp.all(BUCKETS);
  }

  /** Drops what is kept no longer; the names of what was dropped. */
  public List<String> retain() throws SQLException {
    Instant needed = neededSince();
    Instant now = time.now();
    List<String> dropped = new ArrayList<>();
    for (SampleLevel level : SampleLevel.values()) {
      Instant kept = levels.keptSince(level, now);
      dropped.addAll(partitions.drop(level, kept.isBefore(needed) ? kept : needed));
    }
    if (!dropped.isEmpty()) {
      LOG.log(Level.INFO, "Dropped expired sample partitions: {0}", dropped);
    }
    return dropped;
  }

  private Instant neededSince() throws SQLException {
    return Stream.concat(incidents.running().stream().map(Incident::startedAt), toldOpen())
        .map(start -> start.minus(BEFORE_INCIDENT))
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  /** Reads the database, because old open incidents may not be in memory. */
  private Stream<Instant> toldOpen() throws SQLException {
    String sql = "select min(told_at) from open_incident";
    return Sql.one(control, sql, row -> Stream.ofNullable(Sql.instantOrNull(row, "min")));
  }

  private static Duration ahead(SampleLevel level) {
    return switch (level) {
      case RAW -> Duration.ofDays(3);
      case MINUTE -> Duration.ofDays(35);
      case HOUR -> Duration.ofDays(370);
    };
  }
}
