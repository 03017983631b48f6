package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios 12, 13 and 19: failures of the control database, Redis and instance clocks. */
@Timeout(240)
@Tag("control-plane")
@Tag("fault")
class DependencyFailureIT extends DedicatedLab {
  /** What is wrong with the control database. */
  enum Trouble {
    DOWN,
    SILENT,
    SLOW,
    READ_ONLY;

    void inject(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.controlDatabase.server().killHost();
        case SILENT -> setLinkFault(lab, LinkFault.SILENT);
        case SLOW -> setLinkFault(lab, LinkFault.delayed(Duration.ofSeconds(3)));
        case READ_ONLY -> lab.controlDatabase.setReadOnly(true);
      }
    }

    void recover(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.controlDatabase.server().start();
        case SILENT, SLOW -> setLinkFault(lab, LinkFault.NONE);
        case READ_ONLY -> lab.controlDatabase.setReadOnly(false);
      }
    }

    private static void setLinkFault(FaultLab lab, LinkFault fault) {
      lab.instances()
          .forEach(inProcessInstance -> inProcessInstance.network().controlProxy().fault(fault));
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("core")
  void scenario12_defersFailoverUntilControlDatabaseReturns(Trouble trouble) {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();
    List<LabNode> standbys = lab.runningStandbys();
    List<String> upstreams = standbys.stream().map(DependencyFailureIT::upstream).toList();

    trouble.inject(lab);
    oldPrimary.server().killHost();

    lab.awaitDiagnosis(Kind.PRIMARY_DEAD);
    for (int i = 0; i < 30; i++) {
      lab.assertNonePromoted(standbys);
      lab.sleep(Duration.ofMillis(100));
    }
    assertThat(standbys.stream().map(DependencyFailureIT::upstream).toList()).isEqualTo(upstreams);

    trouble.recover(lab);

    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
  }

  /** The leader was about to record that it promotes the target of a switchover. */
  @ParameterizedTest
  @EnumSource(names = {"DOWN", "SILENT"})
  void scenario12_primaryWithoutWritersDoesNotWaitForControlDatabase(Trouble trouble) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    InProcessInstance leader = lab.leader();
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(
            lab.controlDatabase, leader.name(), FailoverBreakpoint.Moment.PROMOTE)) {
      String target = lab.standbys().getFirst().name();
      leader.instance().submit(Operation.Kind.SWITCHOVER, target);
      lab.await("it means to promote", failoverBreakpoint::isReached);

      trouble.inject(lab);
      lab.awaitWrite();
      assertThat(before.primary().isPrimary()).isTrue();
      lab.assertNonePromoted(List.of(lab.cluster.node(target)));

      trouble.recover(lab);
    }
    before.assertRolledBack();
  }

  private static String upstream(LabNode node) {
    return FaultLab.queryText(node, "select current_setting('primary_conninfo')");
  }

  /** What is wrong with Redis. */
  enum RedisTrouble {
    DOWN,
    SILENT,
    SLOW,
    FLUSHED,

    /** It refuses every write (its configuration, "maxmemory-policy noeviction"). */
    FULL;

    void inject(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.redis().kill();
        case SILENT -> lab.redisProxy().fault(LinkFault.SILENT);
        case SLOW -> lab.redisProxy().fault(LinkFault.delayed(Duration.ofSeconds(2)));
        case FLUSHED -> sendRedisCommand(lab, "FLUSHALL");
        case FULL -> sendRedisCommand(lab, "CONFIG SET maxmemory 1");
      }
    }

    void recover(FaultLab lab) {
      switch (this) {
        case DOWN -> lab.redis().start();
        case SILENT, SLOW -> lab.redisProxy().heal();
        case FLUSHED -> {}
        case FULL -> sendRedisCommand(lab, "CONFIG SET maxmemory 0");
      }
    }

    private static void sendRedisCommand(FaultLab lab, String command) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), lab.redis().port())) {
        String commands = "AUTH s3cret\r\n" + command + "\r\n";
        socket.getOutputStream().write(commands.getBytes(StandardCharsets.US_ASCII));
        byte[] response = socket.getInputStream().readNBytes("+OK\r\n+OK\r\n".length());
        assertThat(new String(response, StandardCharsets.US_ASCII)).isEqualTo("+OK\r\n+OK\r\n");
      } catch (IOException failure) {
        throw new IllegalStateException(failure);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("core")
  void scenario13_failsOverWithoutRedisAndReconnects(RedisTrouble trouble) {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();

    trouble.inject(lab);
    oldPrimary.server().killHost();

    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
    trouble.recover(lab);
    lab.await(
        "every instance shares its views again",
        () ->
            lab.instances().stream()
                .allMatch(inProcessInstance -> inProcessInstance.instance().isRedisAvailable()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, -1})
  void scenario19_wallClockJumpTriggersNoFailover(long hours) {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();
    InProcessInstance leader = lab.leader();

    leader.time().shiftWallClock(Duration.ofHours(hours));

    lab.assertNoFailoverFor(Duration.ofSeconds(2));
    assertThat(lab.instances())
        .allSatisfy(inProcessInstance ->
            assertThat(inProcessInstance.diagnosisKind()).isEqualTo(Kind.HEALTHY));
    assertThat(lab.leader()).isEqualTo(leader);
    oldPrimary.server().killHost();
    lab.awaitFailoverFrom(oldPrimary);
    lab.awaitWrite();
    lab.assertTerm(term + 1);
  }

  @Test
  @Tag("core")
  void scenario19_leaderKeepsLeaseWhenOtherClocksJump() {
    InProcessInstance leader = lab.leader();

    lab.instances().stream()
        .filter(inProcessInstance -> inProcessInstance != leader)
        .forEach(inProcessInstance -> inProcessInstance.time().shiftWallClock(Duration.ofHours(1)));

    lab.assertNoFailoverFor(Duration.ofSeconds(4));
    assertThat(lab.leader()).isEqualTo(leader);
  }
}
