package org.failoverdashboard.bench.failover;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.launcher.LauncherException;

/** The failure scenarios of the failover benchmark. */
enum FailoverScenario {
  /** Its host loses power: the postmaster and all its children end at once. */
  KILL {
    @Override
    void strike(Target target) {
      target.primary().server().killHost();
    }
  },

  /** Its host freezes, and some time after the failover goes on as if nothing had happened. */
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
   * The network around it goes dark: neither observers, nor clients elsewhere, nor standbys reach
   * it any more, while it lives on with the clients of its own host.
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

  /** An operator has another node take over. */
  SWITCHOVER {
    @Override
    void strike(Target target) {
      String path = "/api/v1/clusters/" + target.cluster() + "/switchover";
      Answer answer = target.program().send("POST", path, "{\"reason\": \"a benchmark\"}");
      if (answer.status() >= 300) {
        throw new LauncherException(
            "The switchover request returned " + answer.status() + ": " + answer.body());
      }
    }
  };

  /**
   * On whom, and through whom.
   *
   * @param cluster its name
   */
  record Target(String cluster, LabNode primary, DashboardClient program) {}

  abstract void strike(Target target);

  /** Whether the blow is ended some time after the failover; what is dead is brought back anew. */
  boolean isUndone() {
    return this == HANG || this == PARTITION;
  }

  void undo(Target target) {}

  /** Whether it strikes the network, which only the proxies can do. */
  boolean needsProxies() {
    return this == PARTITION;
  }

  /** As it is written on a command line and in a result. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static FailoverScenario of(String word) {
    Optional<FailoverScenario> found =
        Stream.of(values()).filter(scenario -> scenario.word().equals(word)).findFirst();
    return found.orElseThrow(
        () -> new LauncherException("There is no scenario '" + word + "'; there are: " + words()));
  }

  private static String words() {
    return Stream.of(values()).map(FailoverScenario::word).collect(Collectors.joining(", "));
  }
}
