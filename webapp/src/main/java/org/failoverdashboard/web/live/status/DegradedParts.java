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
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.failover.api.FailoverCapability;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.live.status.Picture.Degraded;

/** Knows which parts of this program do not work now, or are held back. */
@ApplicationScoped
public class DegradedParts {
  @Inject private ControlDatabase database;
  @Inject private RedisHealth redis;
  @Inject private EventBacklog recording;
  @Inject private SampleBacklog samples;
  @Inject private FailoverCapability capability;
  @Inject private StormBrakeService braking;
  @Inject private Time time;

  private final HistoryGap lost = new HistoryGap();
  private volatile List<Degraded> degraded = List.of();

  /** As of the last {@link #look}. */
  List<Degraded> degraded() {
    return degraded;
  }

  /** Asks every part; takes up to the 300 ms that Redis may take. */
  public List<Degraded> look() {
    List<Degraded> found = new ArrayList<>();
    ControlDatabase.Status status = database.status();
    if (status.state() != ControlDatabase.State.READY) {
      found.add(new Degraded("control_database", consequence() + " " + status.reason()));
    }
    if (!redis.available()) {
      found.add(
          new Degraded(
              "redis",
              "Redis does not answer. Watching and failover go on; other instances do not see this"
                  + " one's live state."));
    }
    if (status.state() == ControlDatabase.State.READY) {
      capability
          .inTheWay()
          .ifPresent(reason ->
              found.add(new Degraded("failover", "No failover can be started: " + reason + ".")));
    }
    Storm storm = braking.state().storm();
    if (storm != null) {
      found.add(
          new Degraded(
              "storm_brake",
              storm.sentence()
                  + ". No automatic failover anywhere until somebody releases the brake, or until"
                  + " all have been well for a while."));
    }
    lost.look(recording.status().lost(), samples.status().lost(), time.now()).ifPresent(found::add);
    degraded = List.copyOf(found);
    return degraded;
  }

  private String consequence() {
    return "No failover can be started. "
        + recording.status().waiting()
        + " events and "
        + samples.status().waiting()
        + " samples wait to be written.";
  }

  /**
   * Tells of events and samples that were lost for good, until an hour after the last of them: who
   * looks when an outage is over is to know that history has a gap.
   */
  static final class HistoryGap {
    private static final Duration TOLD_FOR = Duration.ofHours(1);

    private long events;
    private long samples;
    private Instant last = Instant.MIN;

    /**
     * @param eventsNow lost since the start; so for samples
     * @return what to tell people, where there is anything
     */
    synchronized Optional<Degraded> look(long eventsNow, long samplesNow, Instant now) {
      if (eventsNow > events || samplesNow > samples) {
        last = now;
      }
      events = eventsNow;
      samples = samplesNow;
      return last.isAfter(now.minus(TOLD_FOR))
          ? Optional.of(new Degraded("history", sentence()))
          : Optional.empty();
    }

    private String sentence() {
      List<String> lost = new ArrayList<>();
      if (events > 0) {
        lost.add(String.format(Locale.ROOT, "%,d events", events));
      }
      if (samples > 0) {
        lost.add(String.format(Locale.ROOT, "%,d samples", samples));
      }
      return "History has a gap: "
          + String.join(" and ", lost)
          + " could not be kept since this observer started, the last of them at "
          + last.truncatedTo(ChronoUnit.SECONDS)
          + ".";
    }
  }
}
