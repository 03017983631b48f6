package org.failoverdashboard.history.standalone;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.internal.audit.JdbcAuditLog;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.HashChainVerifier;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.incidents.JdbcIncidentReportService;
import org.failoverdashboard.history.internal.playback.InventoryReplay;
import org.failoverdashboard.history.internal.samples.SamplePartitions;
import org.failoverdashboard.history.internal.samples.SampleRollup;
import org.failoverdashboard.history.internal.samples.SampleStore;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/** Gives CLI commands and benchmarks access to the history store without an application server. */
public final class StandaloneHistory {
  private final EventAppender appender;
  private final EventReader reader;
  private final SampleStore samples;
  private final SamplePartitions partitions;
  private final SampleRollup sampleRollup;
  private final ChartService chartService;
  private final AuditLog auditLog;
  private final Time time;

  public StandaloneHistory(DataSource dataSource, String instanceName, Time time) {
    this.appender = new EventAppender(dataSource);
    this.reader = new EventReader(dataSource);
    this.samples = new SampleStore(dataSource, instanceName);
    this.partitions = new SamplePartitions(dataSource);
    this.sampleRollup = new SampleRollup(dataSource);
    this.chartService =
        new ChartReader(dataSource, instanceName, SampleRetentionPolicy.DEFAULT, time);
    this.auditLog = new JdbcAuditLog(dataSource);
    this.time = time;
  }

  /**
   * Verifies every stream up to the newest event at the start of the call.
   *
   * @param lastPosition the last position to check; null for all
   * @throws SQLException if the database is unavailable or has no event store
   */
  public static HashChainReport verify(DataSource dataSource, @Nullable Long lastPosition)
      throws SQLException {
    return new HashChainVerifier(dataSource).walk(lastPosition);
  }

  /**
   * Replays the inventory events and compares the result with the tables.
   *
   * <p>The term and the primary can differ briefly during a failover, because their events are
   * recorded after the change.
   *
   * @throws SQLException if the database is unavailable or has no event store
   */
  public static InventoryVerification verifyInventory(DataSource dataSource) throws SQLException {
    return new InventoryReplay(dataSource).compare();
  }

  /** Appends a batch in the same way as an instance's event writer. */
  public void append(List<DomainEvent> events) throws SQLException {
    appender.append(events.stream().map(EventContent::of).toList());
  }

  /** Writes a batch of samples for the first time. */
  public void write(List<NodeSample> batch) throws SQLException {
    samples.append(batch);
  }

  /** Creates the missing partitions for a time range. */
  public void createPartitions(SampleResolution level, Instant from, Instant to)
      throws SQLException {
    partitions.make(level, from, to);
  }

  /** Runs the pending rollups and returns the number of buckets processed. */
  public int rollUp() throws SQLException {
    return sampleRollup.all(Integer.MAX_VALUE);
  }

  public ChartService charts() {
    return chartService;
  }

  public AuditLog audit() {
    return auditLog;
  }

  /** Returns a report service that reads only stored events. */
  public IncidentReportService reports(Inventory inventory) {
    return new JdbcIncidentReportService(
        reader, new RecentHistory(RecentHistory.Listener.NONE), chartService, inventory, time);
  }

  /** Reads one page of a stream and returns its size. */
  public int page(String stream, long before, int limit) throws SQLException {
    return reader.before(stream, before, limit).size();
  }
}
