package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios 12, 13 and 19: failures of the control database, Redis and instance clocks. */
@InFaultLab
@Tag("slow")
@Tag("fault")
class DependencyFailureIT {
  /** What is wrong with the control database. */
  enum Trouble {
    DOWN,
    SILENT,
    SLOW,
    READ_ONLY;

    void begin(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.room.server().killHost();
        case SILENT -> links(lab, LinkFault.SILENT);
        case SLOW -> links(lab, LinkFault.delayed(Duration.ofSeconds(3)));
        case READ_ONLY -> lab.room.readOnly(true);
      }
    }

    void end(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.room.server().start();
        case SILENT, SLOW -> links(lab, LinkFault.NONE);
        case READ_ONLY -> lab.room.readOnly(false);
      }
    }

    private static void links(FaultLab lab, LinkFault fault) {
      lab.seats()
          .forEach(inProcessInstance -> inProcessInstance.network().toControl().fault(fault));
    }
  }

  @ParameterizedTest
  @EnumSource
  void scenario12_withoutTheControlDatabaseNothingIsTouchedAndAllGoesOnWhenItIsBack(
      Trouble trouble, FaultLab lab) {
    LabNode old = lab.primary();
    long term = lab.term();
    List<LabNode> standbys = lab.runningStandbys();
    List<String> upstreams = standbys.stream().map(DependencyFailureIT::upstream).toList();

    trouble.begin(lab);
    old.server().killHost();

    lab.await(
        "monitoring goes on",
        () ->
            lab.seats().stream()
                .allMatch(inProcessInstance -> inProcessInstance.says() == Kind.PRIMARY_DEAD));
    for (int i = 0; i < 30; i++) {
      lab.assertNobodyWasPromoted(standbys);
      lab.pauseShortly(Duration.ofMillis(100));
    }
    assertThat(standbys.stream().map(DependencyFailureIT::upstream).toList()).isEqualTo(upstreams);

    trouble.end(lab);

    lab.awaitFailoverFrom(old);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
  }

  /** The leader was about to record that it promotes the target of a switchover. */
  @ParameterizedTest
  @EnumSource(names = {"DOWN", "SILENT"})
  @Tag("long")
  void scenario12_aPrimaryWithoutWritersDoesNotWaitForTheControlDatabase(
      Trouble trouble, FaultLab lab) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    InProcessInstance leader = lab.leader();
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.room, leader.name(), FailoverBreakpoint.Moment.PROMOTE)) {
      String target = lab.standbys().getFirst().name();
      leader
          .observer()
          .ordering()
          .submit(
              new Request(FaultLab.CLUSTER, Operation.Kind.SWITCHOVER, target, List.of(), "to see"),
              Actor.person("admin"),
              null);
      lab.await("it means to promote", failoverBreakpoint::reached);

      trouble.begin(lab);
      lab.awaitWrite();
      assertThat(before.primary().isPrimary()).isTrue();
      lab.assertNobodyWasPromoted(List.of(lab.cluster.node(target)));

      trouble.end(lab);
    }
    before.assertNever();
  }

  private static String upstream(LabNode node) {
    return FaultLab.text(node, "select current_setting('primary_conninfo')");
  }

  /** What is wrong with Redis. */
  enum RedisTrouble {
    DOWN,
    SILENT,
    SLOW,
    FLUSHED,

    /** It refuses every write (its configuration, "maxmemory-policy noeviction"). */
    FULL;

    void begin(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.redis().kill();
        case SILENT -> lab.toRedis().fault(LinkFault.SILENT);
        case SLOW -> lab.toRedis().fault(LinkFault.delayed(Duration.ofSeconds(2)));
        case FLUSHED -> send(lab, "FLUSHALL");
        case FULL -> send(lab, "CONFIG SET maxmemory 1");
      }
    }

    void end(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.redis().start();
        case SILENT, SLOW -> lab.toRedis().heal();
        case FLUSHED -> {}
        case FULL -> send(lab, "CONFIG SET maxmemory 0");
      }
    }

    private static void send(FaultLab lab, String command) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), lab.redis().port())) {
        String commands = "AUTH s3cret\r\n" + command + "\r\n";
        socket.getOutputStream().write(commands.getBytes(StandardCharsets.US_ASCII));
        byte[] answer = socket.getInputStream().readNBytes("+OK\r\n+OK\r\n".length());
        assertThat(new String(answer, StandardCharsets.US_ASCII)).isEqualTo("+OK\r\n+OK\r\n");
      } catch (IOException failure) {
        throw new IllegalStateException(failure);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void scenario13_redisIsNeverNeededToDecideAndIsFoundAgain(RedisTrouble trouble, FaultLab lab) {
    LabNode old = lab.primary();
    long term = lab.term();

    trouble.begin(lab);
    old.server().killHost();

    lab.awaitFailoverFrom(old);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
    trouble.end(lab);
    lab.await(
        "every observer shares again",
        () ->
            lab.seats().stream()
                .allMatch(inProcessInstance -> inProcessInstance.observer().shares()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, -1})
  @Tag("long")
  void scenario19_aWallClockThatJumpsByAnHourDecidesNothing(long hours, FaultLab lab) {
    LabNode old = lab.primary();
    long term = lab.term();
    InProcessInstance leader = lab.leader();

    leader.time().jump(Duration.ofHours(hours));

    lab.nothingHappensFor(Duration.ofSeconds(2));
    assertThat(lab.seats())
        .allSatisfy(
            inProcessInstance -> assertThat(inProcessInstance.says()).isEqualTo(Kind.HEALTHY));
    assertThat(lab.leader()).isEqualTo(leader);
    old.server().killHost();
    lab.awaitFailoverFrom(old);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
  }

  @Test
  void scenario19_theLeaseStaysWithWhoeverHoldsItWhileOthersClocksJump(FaultLab lab) {
    InProcessInstance leader = lab.leader();

    lab.seats().stream()
        .filter(inProcessInstance -> inProcessInstance != leader)
        .forEach(inProcessInstance -> inProcessInstance.time().jump(Duration.ofHours(1)));

    lab.nothingHappensFor(Duration.ofSeconds(4));
    assertThat(lab.leader()).isEqualTo(leader);
  }
}
