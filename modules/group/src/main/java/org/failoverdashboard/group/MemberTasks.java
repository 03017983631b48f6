package org.failoverdashboard.group;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.MemberState;

/** Repeats a member's tasks, each on its own thread, so that one that hangs delays no other. */
final class MemberTasks {
  private static final Logger LOG = System.getLogger(MemberTasks.class.getName());
  private static final Duration TICK = Duration.ofMillis(100);

  @FunctionalInterface
  interface Task {
    void run() throws IOException, SQLException, InterruptedException;
  }

  private final MemberState shared;
  private final Time time;
  private volatile boolean stopped;

  MemberTasks(MemberState shared, Time time) {
    this.shared = shared;
    this.time = time;
  }

  void stop() {
    stopped = true;
  }

  void afterEachChange(String name, Task task) {
    repeat(
        name,
        () -> {
          long observed = shared.changes();
          task.run();
          shared.awaitChange(observed, TICK);
        });
  }

  void every(Duration interval, String name, Task task) {
    repeat(
        name,
        () -> {
          task.run();
          time.sleep(interval);
        });
  }

  private void repeat(String name, Task task) {
    Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(() -> {
          boolean failing = false;
          while (!stopped) {
            try {
              time.sleep(failing ? Duration.ofSeconds(1) : Duration.ZERO);
              task.run();
              failing = false;
            } catch (IOException | SQLException | RuntimeException e) {
              LOG.log(
                  failing || stopped ? Level.DEBUG : Level.WARNING,
                  "The task %s failed and will be retried: %s".formatted(name, e.getMessage()));
              failing = true;
            } catch (InterruptedException _) {
              return;
            }
          }
        });
  }
}
