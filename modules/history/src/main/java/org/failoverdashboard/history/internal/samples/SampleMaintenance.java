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

  private static final int BUCKETS = 500;

  /** How a cluster did before an incident belongs to it. */
  private static final Duration BEFORE_INCIDENT = Duration.ofHours(1);

  private final DataSource control;
  private final IncidentService incidentService;
  private final SampleRetentionPolicy retentionPolicy;
  private final Time time;
  private final SamplePartitions partitions;
  private final SampleRollup sampleRollup;

  @Inject
  public SampleMaintenance(
      DataSource control,
      IncidentService incidentService,
      SampleRetentionPolicy retentionPolicy,
      Time time) {
    this.control = control;
    this.incidentService = incidentService;
    this.retentionPolicy = retentionPolicy;
    this.time = time;
    this.partitions = new SamplePartitions(control);
    this.sampleRollup = new SampleRollup(control);
  }

  /** Makes the partitions of the days to come, so that a failure to do it shows long before. */
  public void createUpcomingPartitions() throws SQLException {
    Instant now = time.now();
    for (SampleResolution level : SampleResolution.values()) {
      partitions.make(level, now.minus(Duration.ofDays(1)), now.plus(ahead(level)));
    }
  }

  /** Runs the pending rollups and returns the number of buckets processed. */
  public int rollUp() throws SQLException {
    return sampleRollup.all(BUCKETS);
  }

  /** Drops what is kept no longer; the names of what was dropped. */
  public List<String> dropExpired() throws SQLException {
    Instant needed = neededSince();
    Instant now = time.now();
    List<String> dropped = new ArrayList<>();
    for (SampleResolution level : SampleResolution.values()) {
      Instant kept = retentionPolicy.keptSince(level, now);
      dropped.addAll(partitions.drop(level, kept.isBefore(needed) ? kept : needed));
    }
    if (!dropped.isEmpty()) {
      LOG.log(Level.INFO, "Dropped expired sample partitions: {0}", dropped);
    }
    return dropped;
  }

  private Instant neededSince() throws SQLException {
    return Stream.concat(
            incidentService.running().stream().map(Incident::startedAt), oldestOpenIncident())
        .map(start -> start.minus(BEFORE_INCIDENT))
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  /** Reads the database, because old open incidents may not be in memory. */
  private Stream<Instant> oldestOpenIncident() throws SQLException {
    String sql = "select min(told_at) from open_incident";
    return Sql.one(control, sql, row -> Stream.ofNullable(Sql.instantOrNull(row, "min")));
  }

  private static Duration ahead(SampleResolution level) {
    return switch (level) {
      case RAW -> Duration.ofDays(3);
      case MINUTE -> Duration.ofDays(35);
      case HOUR -> Duration.ofDays(370);
    };
  }
}
