package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.FailoverCapability;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.web.live.status.DashboardState.Degraded;

/** Tracks which Failover Dashboard components are unavailable or blocked. */
@ApplicationScoped
public class DegradedComponents {
  @Inject private ControlDatabase database;
  @Inject private RedisHealth redis;
  @Inject private EventBacklog eventBacklog;
  @Inject private SampleBacklog samples;
  @Inject private FailoverCapability capability;
  @Inject private CircuitBreakerService circuitBreaker;
  @Inject private InstanceLoad load;
  @Inject private GroupMonitor group;
  @Inject private Time time;

  private final HistoryGap historyGap = new HistoryGap();
  private volatile List<Degraded> degraded = List.of();

  /** As of the last {@link #check}. */
  public List<Degraded> degraded() {
    return degraded;
  }

  /** Asks every part; takes up to the 300 ms that Redis may take. */
  public List<Degraded> check() {
    List<Degraded> components = new ArrayList<>();
    ControlDatabase.Status status = database.status();
    if (status.state() != ControlDatabase.State.READY) {
      components.add(
          new Degraded("control_database", describeCause(status) + " " + describeImpact()));
    }
    if (!redis.available()) {
      components.add(
          new Degraded(
              "redis",
              "Other instances cannot see this instance's live state, because %s. Monitoring and failover continue."
                  .formatted(
                      group.status().isPresent()
                          ? "the control primary relays it and cannot be reached"
                          : "Redis is unavailable")));
    }
    if (status.state() == ControlDatabase.State.READY) {
      capability
          .blocker()
          .ifPresent(reason ->
              components.add(
                  new Degraded("failover", "No failover can be started: " + reason + ".")));
    }
    MassFailure massFailure = circuitBreaker.state().massFailure();
    if (massFailure != null) {
      components.add(
          new Degraded(
              "storm_brake",
              massFailure.describe()
                  + ". Automatic failover is blocked for all clusters until an operator"
                  + " releases the circuit breaker or all clusters have been healthy for"
                  + " a while."));
    }
    if (load.isOverloaded()) {
      components.add(new Degraded("overload", InstanceLoad.OVERLOAD_NOTICE));
    }
    historyGap
        .update(eventBacklog.status().lost(), samples.status().lost(), time.now())
        .ifPresent(components::add);
    degraded = List.copyOf(components);
    return degraded;
  }

  private String describeCause(ControlDatabase.Status status) {
    return ControlDatabaseOutage.describe(status, group.status().orElse(null));
  }

  private String describeImpact() {
    return "No failover can be started. "
        + eventBacklog.status().waiting()
        + " events and "
        + samples.status().waiting()
        + " samples wait to be written.";
  }

  /**
   * Reports lost events and samples for an hour, so that users see the gap after an outage ends.
   */
  static final class HistoryGap {
    private static final Duration NOTICE_DURATION = Duration.ofHours(1);

    private long lostEventCount;
    private long lostSampleCount;
    private Instant lastLossAt = Instant.MIN;

    /**
     * @param lostEvents the number lost since startup
     * @return the notice, if any
     */
    synchronized Optional<Degraded> update(long lostEvents, long lostSamples, Instant now) {
      if (lostEvents > lostEventCount || lostSamples > lostSampleCount) {
        lastLossAt = now;
      }
      lostEventCount = lostEvents;
      lostSampleCount = lostSamples;
      return lastLossAt.isAfter(now.minus(NOTICE_DURATION))
          ? Optional.of(new Degraded("history", describeLoss()))
          : Optional.empty();
    }

    private String describeLoss() {
      List<String> losses = new ArrayList<>();
      if (lostEventCount > 0) {
        losses.add(String.format(Locale.ROOT, "%,d events", lostEventCount));
      }
      if (lostSampleCount > 0) {
        losses.add(String.format(Locale.ROOT, "%,d samples", lostSampleCount));
      }
      return "History has a gap: "
          + String.join(" and ", losses)
          + " were lost since this instance started, most recently at "
          + lastLossAt.truncatedTo(ChronoUnit.SECONDS)
          + ".";
    }
  }
}
