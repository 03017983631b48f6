package org.failoverdashboard.bench.failover;

import java.util.Locale;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.LauncherException;

/** The failure scenarios of {@link SummaryBench}. */
enum FailoverScenario {
  /** Kills the postmaster and all its children. */
  KILL {
    @Override
    void strike(Target target) {
      target.primary().server().killHost();
    }
  },

  /** Like {@link #KILL}, but the standbys have not yet replayed a busy period. */
  BACKLOG {
    @Override
    void prepare(LabCluster cluster, CliConsole console) {
      ReplayBacklog.create(cluster, console);
    }

    @Override
    void strike(Target target) {
      KILL.strike(target);
    }
  },

  /** Freezes the primary, and resumes it after the failover. */
  HANG {
    @Override
    void strike(Target target) {
      target.primary().server().pause();
    }

    @Override
    void undo(Target target) {
      target.primary().server().resume();
    }
  },

  /**
   * Isolates the primary from the instance, its standbys and remote clients. Local clients still
   * reach it.
   */
  PARTITION {
    @Override
    void strike(Target target) {
      target.primary().clientProxy().fault(LinkFault.SILENT);
      target.primary().replicationProxy().fault(LinkFault.SILENT);
    }

    @Override
    void undo(Target target) {
      target.primary().clientProxy().heal();
      target.primary().replicationProxy().heal();
    }
  },

  /** Requests a switchover. */
  SWITCHOVER {
    @Override
    void strike(Target target) {
      String switchoverPath = "/api/v1/clusters/" + target.cluster() + "/switchover";
      Answer answer = target.client().send("POST", switchoverPath, "{\"reason\": \"a benchmark\"}");
      if (answer.status() >= 300) {
        throw new LauncherException(
            "The switchover request returned " + answer.status() + ": " + answer.body());
      }
    }
  };

  /**
   * The primary that the scenario applies to.
   *
   * @param cluster its name
   */
  record Target(String cluster, LabNode primary, DashboardClient client) {}

  /** Runs directly before the fault, and does not count as outage. */
  void prepare(LabCluster cluster, CliConsole console) {}

  abstract void strike(Target target);

  /** Whether the fault is removed after the failover. */
  boolean needsUndo() {
    return this == HANG || this == PARTITION;
  }

  void undo(Target target) {}

  /** Whether it is a network fault. */
  boolean needsProxies() {
    return this == PARTITION;
  }

  /** The name on the command line and in results. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
