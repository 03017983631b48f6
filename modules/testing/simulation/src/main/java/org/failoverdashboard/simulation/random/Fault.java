package org.failoverdashboard.simulation.random;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase.Phase;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.SimulationRun;

/** The temporary faults that a simulation run can inject. */
enum Fault {
  KILL(stopServer("killed:", SimulatedServer::kill)),
  RESTART(stopServer("shut down:", SimulatedServer::shutDown)),
  FIREWALL_REJECT((simulationRun, about) -> simulationRun.reject(about.node())),
  SHORT_OUTAGE((simulationRun, about) -> {
    Runnable healNetwork =
        about.isolate(simulationRun, "briefly isolated:", simulationRun.othersThan(about.node()));
    simulationRun.scheduler().after(about.recovery().dividedBy(2), healNetwork);
    return () -> {};
  }),
  /** Only in a healthy cluster: the loss of a volume that has the only copy cannot be survived. */
  OLD_DATA((simulationRun, about) -> {
    if (FinalState.of(simulationRun) == FinalState.HEALTHY
        && !simulationRun.server(about.node()).standby()
        && about.spec().synchronous().count() > 0
        && about.spec().names().size() > 2) {
      simulationRun.restartWithOldData(about.node(), about.recovery());
    }
    return () -> {};
  }),
  POWER_OFF(stopServer("without power:", SimulatedServer::powerOff)),
  HANG(serverFault("hangs:", SimulatedServer::hang, SimulatedServer::thaw)),

  CUT((simulationRun, about) -> {
    simulationRun.fault(
        about.node(),
        "cut from " + about.other() + ":",
        () -> simulationRun.cut(about.node(), about.other(), about.bothWays()));
    return () -> simulationRun.heal(about.node(), about.other());
  }),

  CUT_TOWARDS((simulationRun, about) -> {
    simulationRun.fault(
        about.node(),
        "nothing comes from " + about.other() + " to",
        () -> simulationRun.cut(about.other(), about.node(), false));
    return () -> simulationRun.heal(about.node(), about.other());
  }),

  ISOLATE((simulationRun, about) ->
      about.isolate(simulationRun, "cut from everybody:", simulationRun.othersThan(about.node()))),

  INSTANCES_LOSE((simulationRun, about) -> {
    List<String> hosts = simulationRun.machines().stream().map(InstanceHost::host).toList();
    return about.isolate(simulationRun, "isolated from all instances:", hosts);
  }),

  INSTANCE_LOSES((simulationRun, about) -> {
    String host = about.instanceHost(simulationRun).host();
    return about.isolate(simulationRun, "cut from " + host + ":", List.of(host));
  }),

  STANDBYS_LOSE((simulationRun, about) -> {
    List<String> standbys =
        about.spec().names().stream().filter(name -> !name.equals(about.node())).toList();
    return about.isolate(simulationRun, "cut from all standbys:", standbys);
  }),

  INSTANCE_PAUSED((simulationRun, about) -> {
    InstanceHost instanceHost = about.instanceHost(simulationRun);
    simulationRun.fault(
        instanceHost.host() + " is paused for " + about.lasts().toMillis() + " ms",
        () -> instanceHost.process().pause(about.lasts()));
    return () -> {};
  }),

  INSTANCE_CRASHES((simulationRun, about) -> {
    InstanceHost instanceHost = about.instanceHost(simulationRun);
    simulationRun.fault(instanceHost.host() + " crashes", instanceHost::crash);
    return instanceHost::start;
  }),

  /** Before its n-th call from now on: in the middle of a plan, if there is one. */
  INSTANCE_PAUSED_AT_CALL((simulationRun, about) -> {
    InstanceHost instanceHost = about.instanceHost(simulationRun);
    about.runAtCall(simulationRun, instanceHost, () -> instanceHost.process().pause(about.lasts()));
    return () -> {};
  }),

  INSTANCE_DIES_AT_CALL((simulationRun, about) -> {
    InstanceHost instanceHost = about.instanceHost(simulationRun);
    about.runAtCall(simulationRun, instanceHost, instanceHost::crash);
    return instanceHost::start;
  }),

  INSTANCE_LOSES_RECORDS((simulationRun, about) -> {
    String host = about.instanceHost(simulationRun).host();
    simulationRun.fault(
        host + " is cut from the control database",
        () -> simulationRun.cut(host, SimulatedControlDatabase.HOST, true));
    return () -> simulationRun.heal(host, SimulatedControlDatabase.HOST);
  }),

  RECORDS_DOWN((simulationRun, about) -> enterPhase(simulationRun, Phase.DOWN)),
  RECORDS_SLOW((simulationRun, about) -> enterPhase(simulationRun, Phase.SLOW)),
  RECORDS_READ_ONLY((simulationRun, about) -> enterPhase(simulationRun, Phase.READ_ONLY)),

  RECORDS_CLOCK_JUMPS((simulationRun, about) -> {
    simulationRun.controlClock(about.jump());
    return () -> {};
  }),

  INSTANCE_CLOCK_JUMPS((simulationRun, about) -> {
    InstanceHost instanceHost = about.instanceHost(simulationRun);
    simulationRun.fault(
        "the wall clock of " + instanceHost.host() + " jumps",
        () -> instanceHost.process().time().jump(about.jump()));
    return () -> {};
  }),

  DISK_WEDGED(
      serverFault("disk wedged:", server -> server.wedge(true), server -> server.wedge(false))),
  REPLAY_PAUSED(
      serverFault(
          "replay paused:",
          server -> server.startup().setPaused(true),
          server -> server.startup().setPaused(false))),

  REJECTING((simulationRun, about) -> {
    FailureKind kind =
        about.bothWays() ? FailureKind.TOO_MANY_CONNECTIONS : FailureKind.AUTHENTICATION;
    simulationRun.fault(
        about.node(), kind + ":", () -> simulationRun.server(about.node()).rejectAll(kind));
    return () -> simulationRun.server(about.node()).reject(null);
  }),

  PROMOTED_BY_HAND((simulationRun, about) -> {
    if (simulationRun.server(about.node()).standby()) {
      simulationRun.promoteByHand(about.node());
    }
    return () -> {};
  }),

  /**
   * Restores a standby with a different history, on a later timeline. A restore takes minutes, so
   * it never affects a standby that is being promoted.
   */
  RESTORED((simulationRun, about) -> {
    if (simulationRun.server(about.node()).standby()
        && !simulationRun.isFailingOver(about.node())) {
      simulationRun.restore(about.node(), about.calls());
    }
    return () -> {};
  }),

  PAUSED_BY_OPERATOR((simulationRun, about) -> {
    simulationRun.pauseCluster(about.spec(), true);
    return () -> simulationRun.pauseCluster(about.spec(), false);
  }),

  LOSSY_NETWORK((simulationRun, about) -> {
    simulationRun.fault("the network loses a tenth", () -> simulationRun.network().loss(0.1));
    return () -> simulationRun.network().loss(0);
  }),

  WAIT_CANCELLED(
      serverFault(
          "a wait for synchronous standbys is cancelled:",
          server -> server.commits().cancelOldest(),
          _ -> {})),
  /** Each standby gets its own speed, and the primary fails once a backlog has built up. */
  REPLAY_BACKLOG((simulationRun, about) -> {
    List<SimulatedServer> servers = about.servers(simulationRun);
    for (SimulatedServer server : servers) {
      int millis = RandomSpec.pick(simulationRun.scheduler().random(), 0, 200, 600, 1_500);
      simulationRun.fault(
          server.name(),
          "replay takes " + millis + " ms per record:",
          () -> server.startup().setTimePerRecord(Duration.ofMillis(millis)));
    }
    simulationRun
        .scheduler()
        .after(about.recovery(), () -> about.stop(simulationRun, about.node()));
    // The backlog must outlast the failover.
    simulationRun
        .scheduler()
        .after(
            about.lasts().plusSeconds(10),
            () -> servers.forEach(server -> server.startup().setTimePerRecord(Duration.ZERO)));
    return () -> {};
  }),
  /** The next primary fails while its standbys receive the first segment of its timeline. */
  PARTIAL_SEGMENT((simulationRun, about) -> {
    List<SimulatedServer> servers = about.servers(simulationRun);
    simulationRun.fault(
        about.node(),
        "slow links in the cluster of",
        () ->
            servers.forEach(
                server -> server.receiver().setMessageInterval(Duration.ofMillis(300))));
    simulationRun.onPromotion(promoted ->
        simulationRun
            .scheduler()
            .after(
                about.recovery().dividedBy(3), () -> about.stop(simulationRun, promoted.name())));
    about.stop(simulationRun, about.node());
    return () -> {
      simulationRun.onPromotion(_ -> {});
      servers.forEach(server -> server.receiver().setMessageInterval(Duration.ZERO));
    };
  }),
  WAL_SWITCH(serverFault("WAL switch:", SimulatedServer::switchWal, _ -> {})),
  /** An isolated primary archives its segment, possibly after a failover that a standby missed. */
  ARCHIVE_PAST_FORK((simulationRun, about) -> {
    Runnable reconnect = ISOLATE.inject(simulationRun, about);
    about.stop(simulationRun, about.other());
    return () -> {
      WAL_SWITCH.inject(simulationRun, about);
      reconnect.run();
    };
  });

  /** Whom it concerns, and how. */
  record About(
      ClusterSpec spec,
      String node,
      String other,
      int instance,
      boolean bothWays,
      Duration lasts,
      Duration recovery,
      Duration jump,
      int calls) {

    static About draw(Draw draw, SplittableRandom random) {
      ClusterSpec spec = draw.randomCluster(random);
      List<String> names = spec.names();
      boolean primary = random.nextInt(3) > 0;
      String node = primary ? names.getFirst() : names.get(random.nextInt(names.size()));
      String otherNode = names.get(random.nextInt(names.size()));
      return new About(
          spec,
          node,
          otherNode.equals(node) ? names.getLast() : otherNode,
          random.nextInt(draw.instances()),
          random.nextBoolean(),
          Duration.ofMillis(
              random.nextInt(4) == 0 ? random.nextInt(30_000) : random.nextInt(6_000)),
          Duration.ofMillis(random.nextInt(100, 4_000)),
          Duration.ofMinutes(random.nextInt(-60, 61)),
          random.nextInt(1, 60));
    }

    InstanceHost instanceHost(SimulationRun simulationRun) {
      return simulationRun.machines().get(instance);
    }

    List<SimulatedServer> servers(SimulationRun simulationRun) {
      return spec.names().stream().map(simulationRun::server).toList();
    }

    /** Stops a server, and starts it again after the duration of the fault. */
    void stop(SimulationRun simulationRun, String name) {
      SimulatedServer server = simulationRun.server(name);
      simulationRun.fault(
          name,
          bothWays ? "killed:" : "without power:",
          bothWays ? server::kill : server::powerOff);
      simulationRun.scheduler().after(lasts, () -> server.start(recovery));
    }

    /** Disconnects the node from the hosts, and returns the action that reconnects it. */
    Runnable isolate(SimulationRun simulationRun, String description, List<String> hosts) {
      simulationRun.fault(node, description, () -> simulationRun.isolate(node, hosts));
      return () -> hosts.forEach(host -> simulationRun.heal(node, host));
    }

    void runAtCall(SimulationRun simulationRun, InstanceHost instanceHost, Runnable action) {
      if (!instanceHost.running()) {
        return;
      }
      int targetCall = instanceHost.process().calls() + calls;
      instanceHost
          .process()
          .beforeCall(() -> {
            if (instanceHost.process().calls() == targetCall) {
              simulationRun.fault(instanceHost.host() + " is hit before its call", action);
            }
          });
    }
  }

  /** Makes it happen; what it returns ends it. */
  @FunctionalInterface
  interface Injector {
    Runnable in(SimulationRun simulationRun, About about);
  }

  private final Injector injector;

  Fault(Injector injector) {
    this.injector = injector;
  }

  Runnable inject(SimulationRun simulationRun, About about) {
    return injector.in(simulationRun, about);
  }

  private static Injector serverFault(
      String description, Consumer<SimulatedServer> inject, Consumer<SimulatedServer> clear) {
    return (simulationRun, about) -> {
      SimulatedServer server = simulationRun.server(about.node());
      simulationRun.fault(about.node(), description, () -> inject.accept(server));
      return () -> clear.accept(server);
    };
  }

  private static Injector stopServer(String description, Consumer<SimulatedServer> stop) {
    return (simulationRun, about) ->
        serverFault(description, stop, server -> server.start(about.recovery()))
            .in(simulationRun, about);
  }

  private static Runnable enterPhase(SimulationRun simulationRun, Phase phase) {
    simulationRun.fault(
        "the control database is " + phase, () -> simulationRun.control().phase(phase));
    return () -> simulationRun.control().phase(Phase.UP);
  }

  /** From what faults may choose. */
  record Draw(List<ClusterSpec> clusters, int instances) {
    ClusterSpec randomCluster(SplittableRandom random) {
      return clusters.get(random.nextInt(clusters.size()));
    }
  }
}
