package org.failoverdashboard.bench.servers;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.time.Time;

/**
 * Toggles one server between writable and read-only every second. Each of its nodes shows the
 * change at its next probe.
 */
public final class ReadOnlyToggler implements AutoCloseable {
  private static final Duration TOGGLE_INTERVAL = Duration.ofSeconds(1);

  private final List<NodeServers.Group> groups;
  private final Time time;
  private final Thread thread;
  private volatile boolean stopped;

  private ReadOnlyToggler(List<NodeServers.Group> groups, Time time) {
    this.groups = groups;
    this.time = time;
    this.thread = Thread.ofVirtual().unstarted(this::run);
  }

  public static ReadOnlyToggler start(List<NodeServers.Group> groups, Time time) {
    ReadOnlyToggler toggler = new ReadOnlyToggler(groups, time);
    toggler.thread.start();
    return toggler;
  }

  private void run() {
    try {
      for (boolean readOnly = true; !stopped; readOnly = !readOnly) {
        for (NodeServers.Group group : groups) {
          group.readOnly(readOnly);
          time.sleep(TOGGLE_INTERVAL);
          if (stopped) {
            return;
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends it, with every server taking writes. */
  @Override
  public void close() {
    stopped = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    groups.forEach(group -> group.readOnly(false));
  }
}
