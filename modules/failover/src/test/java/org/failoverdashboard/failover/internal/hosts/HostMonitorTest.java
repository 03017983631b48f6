package org.failoverdashboard.failover.internal.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

/** The host prints one line every five seconds. */
final class HostMonitorTest implements HostScript {
  private static final String VERSION_LINE = "version\t" + HostCheckReport.SCRIPT_VERSION;

  private final ManualTime time = new ManualTime();
  private final Deque<String> pendingLines = new ArrayDeque<>();
  private boolean hangsAtTheEnd;
  private int elapsedSeconds;

  @Test
  void waitsForASlowHostThatKeepsReporting() throws InterruptedException {
    pendingLines.add(VERSION_LINE);
    Stream.of("script", "shared_memory", "sudo", "unit", "guard", "files", "space")
        .map(HostMonitorTest::passed)
        .forEach(pendingLines::add);

    assertThat(check()).hasSize(8).allMatch(it -> it.status() == Status.PASSED);
  }

  @Test
  void keepsTheResultsOfAHostThatStopsReporting() throws InterruptedException {
    pendingLines.addAll(List.of(VERSION_LINE, passed("script")));
    hangsAtTheEnd = true;

    assertThat(check())
        .filteredOn(it -> it.status() != Status.UNVERIFIED)
        .extracting(HostCheck::subject)
        .containsExactly(Subject.SCRIPT_VERSION, Subject.SCRIPT);
    assertThat(elapsedSeconds).isEqualTo(10 + 12);
  }

  @Test
  void silentHostIsNotVerifiedAndIsNoFailedLogin() throws InterruptedException {
    hangsAtTheEnd = true;

    assertThat(check()).containsExactly(HostCheck.notRun("a", "the host did not respond in time"));
    assertThat(elapsedSeconds).isEqualTo(12);
  }

  @Test
  void stopsAHostThatNeverFinishes() throws InterruptedException {
    pendingLines.addAll(Collections.nCopies(100, "Welcome"));

    assertThat(check()).containsExactly(HostCheck.notRun("a", "the host did not respond in time"));
    assertThat(elapsedSeconds).isEqualTo(60);
  }

  private static String passed(String subject) {
    return "check\t" + subject + "\t\tpassed\t";
  }

  private List<HostCheck> check() throws InterruptedException {
    Node node = NodeFixtures.node(NodeFixtures.id("a"), "a", "region", new HostPort("a", 5432));
    return new HostMonitor(this, FakeLeaderInstance::sameThreadRunner, time)
        .check(
            new ClusterObservations(
                Clusters.orders(NodeFixtures.id("orders"), List.of(node)),
                List.of(NodeObservations.none(node))));
  }

  @Override
  public Optional<HostAccess> access(Node node) {
    return Optional.of(new HostAccess("postgres", 22, List.of()));
  }

  /** Polls as {@link CommandRunner} does, which also passes on empty output. */
  @Override
  public CommandRunner.Result run(
      Node node,
      List<String> action,
      Duration timeout,
      BooleanSupplier shouldContinue,
      CommandInput input,
      Consumer<byte[]> output) {
    while (hangsAtTheEnd || !pendingLines.isEmpty()) {
      time.pass(Duration.ofSeconds(1));
      elapsedSeconds++;
      boolean prints = elapsedSeconds % 5 == 0 && !pendingLines.isEmpty();
      output.accept((prints ? pendingLines.remove() + "\n" : "").getBytes(UTF_8));
      if (!shouldContinue.getAsBoolean()) {
        return new CommandRunner.Result(null, CommandRunner.CANCELED, Duration.ZERO, "");
      }
      if (elapsedSeconds >= timeout.toSeconds()) {
        return new CommandRunner.Result(null, "timed out", timeout, "", true);
      }
    }
    return new CommandRunner.Result(0, "exited", Duration.ZERO, "");
  }
}
