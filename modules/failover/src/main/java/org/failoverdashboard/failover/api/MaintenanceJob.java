package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * A planned change of a cluster's servers, such as a rolling restart or a standby rebuild.
 *
 * @param endedAt null while it is running or being canceled
 * @param detail the current activity, or the result
 * @param copy null unless a base backup is running
 */
public record MaintenanceJob(
    UUID id,
    String cluster,
    JobKind kind,
    JobState state,
    String reason,
    Actor requestedBy,
    Instant requestedAt,
    @Nullable Instant endedAt,
    String detail,
    @Nullable CopyProgress copy,
    List<JobStep> steps) {
  /** The actor that puts nodes in maintenance for a job. */
  public static final Actor ACTOR = Actor.rule("maintenance-job");

  public enum JobKind {
    RESTART,
    REBUILD,
    RESTORE,
    ACCEPT_RESTORE,
    CONFIGURE,
    ROTATE_PASSWORDS;

    public String label() {
      return switch (this) {
        case RESTART -> "rolling restart";
        case REBUILD -> "rebuild";
        case RESTORE -> "restore";
        case ACCEPT_RESTORE -> "restore acceptance";
        case CONFIGURE -> "configuration change";
        case ROTATE_PASSWORDS -> "password rotation";
      };
    }

    /** Whether the command line client does all the work, and the job only records it. */
    public boolean isRunByClient() {
      return this == CONFIGURE || this == ROTATE_PASSWORDS;
    }
  }

  public enum JobState {
    RUNNING,
    CANCELING,
    COMPLETED,
    /** It stopped at a failure and can be resumed. */
    FAILED,
    CANCELED
  }

  public enum StepAction {
    RESTART,
    RESTART_PRIMARY,
    SWITCHOVER,
    REBUILD,
    REWIND,
    /** The command line client updates or reboots the host, and the standby is then restarted. */
    PATCH,
    RESTORE,
    ACCEPT_RESTORE,
    /** The command line client changes all nodes. */
    CHANGE_NODES;

    /** Whether it runs the rejoin command. */
    public boolean rebuilds() {
      return this == REBUILD || this == REWIND || this == RESTORE;
    }

    /** Returns a pending step. */
    public JobStep on(String node) {
      String description =
          switch (this) {
            case RESTART -> "Restart standby " + node;
            case RESTART_PRIMARY -> "Restart primary " + node + " in place";
            case SWITCHOVER -> "Switch over to " + node;
            case REBUILD -> "Rebuild " + node + " from a base backup";
            case REWIND -> "Save the diverged WAL of " + node + " and rewind it";
            case PATCH -> "Patch standby " + node;
            case RESTORE -> "Restore " + node;
            case ACCEPT_RESTORE -> "Fence the primary, and promote the restored node " + node;
            case CHANGE_NODES -> "Change all nodes";
          };
      return new JobStep(this, node, description, StepState.PENDING, null, null, null);
    }
  }

  public enum StepState {
    PENDING,
    /** Its command or switchover may have started. */
    RUNNING,
    /** It waits for replication to catch up. */
    VERIFYING,
    COMPLETED,
    FAILED
  }

  /**
   * One step of a job.
   *
   * @param output up to 4 kB of its command's output
   */
  public record JobStep(
      StepAction action,
      String node,
      String description,
      StepState state,
      @Nullable Instant startedAt,
      @Nullable Instant endedAt,
      @Nullable String output) {
    public JobStep in(StepState next, Instant now) {
      boolean ended = next == StepState.COMPLETED || next == StepState.FAILED;
      return new JobStep(
          action,
          node,
          description,
          next,
          startedAt == null ? now : startedAt,
          ended ? now : null,
          output);
    }

    public JobStep describedAs(String text) {
      return new JobStep(action, node, text, state, startedAt, endedAt, output);
    }

    public JobStep withOutput(String text) {
      return new JobStep(action, node, description, state, startedAt, endedAt, text);
    }
  }

  /**
   * A row of {@code pg_stat_progress_basebackup}.
   *
   * @param bytesTotal null until the primary has estimated it
   */
  public record CopyProgress(String phase, long bytesDone, @Nullable Long bytesTotal) {}

  public MaintenanceJob {
    steps = List.copyOf(steps);
  }

  /** Whether a job, not a user, has put the node in maintenance. */
  public static boolean holds(Node node) {
    return node.isHeldBy(ACTOR);
  }
}
