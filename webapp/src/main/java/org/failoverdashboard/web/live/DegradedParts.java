package org.failoverdashboard.web.live;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.failover.api.FailoverCapability;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.monitoring.api.RedisHealth;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.Time;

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

  private final LostLately lost = new LostLately();
  private volatile List<Degraded> degraded = List.of();

  /** As of the last {@link #look}. */
  List<Degraded> degraded() {
    return degraded;
  }

  /** Asks every part; takes up to the 300 ms that Redis may take. */
  List<Degraded> look() {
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
}
