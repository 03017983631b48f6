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
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;

/**
 * Runs partition creation, rollup and retention for samples. All instances can run it safely.
 *
 * <p>Samples are retained from one hour before the oldest open incident.
 */
@SingletonBean
public final class SampleMaintenance {
  private static final Logger LOG = System.getLogger(SampleMaintenance.class.getName());

  private static final int MAX_BUCKETS_PER_RUN = 500;

  /** How a cluster did before an incident belongs to it. */
  private static final Duration INCIDENT_MARGIN = Duration.ofHours(1);

  private final DataSource controlDatabase;
  private final IncidentService incidentService;
  private final SampleRetentionPolicy retentionPolicy;
  private final Time time;
  private final SamplePartitions partitions;
  private final SampleRollup sampleRollup;

  @Inject
  public SampleMaintenance(
      DataSource controlDatabase,
      IncidentService incidentService,
      SampleRetentionPolicy retentionPolicy,
      Time time) {
    this.controlDatabase = controlDatabase;
    this.incidentService = incidentService;
    this.retentionPolicy = retentionPolicy;
    this.time = time;
    this.partitions = new SamplePartitions(controlDatabase);
    this.sampleRollup = new SampleRollup(controlDatabase);
  }

  /** Makes the partitions of the days to come, so that a failure to do it shows long before. */
  public void createUpcomingPartitions() throws SQLException {
    Instant now = time.now();
    for (SampleResolution level : SampleResolution.values()) {
      partitions.make(level, now.minus(Duration.ofDays(1)), now.plus(partitionLookahead(level)));
    }
  }

  /** Runs the pending rollups and returns the number of buckets processed. */
  public int rollUp() throws SQLException {
    return sampleRollup.all(MAX_BUCKETS_PER_RUN);
  }

  /** Drops what is kept no longer; the names of what was dropped. */
  public List<String> dropExpired() throws SQLException {
    Instant oldestNeeded = oldestNeededSampleTime();
    Instant now = time.now();
    List<String> droppedPartitions = new ArrayList<>();
    for (SampleResolution level : SampleResolution.values()) {
      Instant retentionCutoff = retentionPolicy.keptSince(level, now);
      droppedPartitions.addAll(
          partitions.dropBefore(
              level, retentionCutoff.isBefore(oldestNeeded) ? retentionCutoff : oldestNeeded));
    }
    if (!droppedPartitions.isEmpty()) {
      LOG.log(Level.INFO, "Dropped expired sample partitions: {0}", droppedPartitions);
    }
    return droppedPartitions;
  }

  private Instant oldestNeededSampleTime() throws SQLException {
    return Stream.concat(
            incidentService.running().stream().map(Incident::startedAt), oldestOpenIncidentTime())
        .map(start -> start.minus(INCIDENT_MARGIN))
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  /** Reads the database, because old open incidents may not be in memory. */
  private Stream<Instant> oldestOpenIncidentTime() throws SQLException {
    String sql = "select min(told_at) from open_incident";
    return Sql.one(controlDatabase, sql, row -> Stream.ofNullable(Sql.instantOrNull(row, "min")));
  }

  private static Duration partitionLookahead(SampleResolution level) {
    return switch (level) {
      case RAW -> Duration.ofDays(3);
      case MINUTE -> Duration.ofDays(35);
      case HOUR -> Duration.ofDays(370);
    };
  }
}
