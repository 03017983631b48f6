package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.failover.api.ClientPaths.AddressStatus;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabPgBouncer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an outage of the client address is distinguished from a check that an instance cannot
 * run.
 */
@Tag("routing")
@Tag("fault")
class ClientAddressIT extends DedicatedLab {
  private final int port = PortAllocator.shared().next();
  private @Nullable ChildProcess haproxy;

  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().instances("1", "2");
  }

  @AfterEach
  void removeAddress() {
    stopHaproxy();
    declare(Map.of());
    LabInstance leader = lab.leader().instance();
    lab.await(
        "the check has stopped",
        () -> leader.clientPaths().address(leader.cluster(FaultLab.CLUSTER).id()).isEmpty());
  }

  @Test
  void rotatedPasswordIsNoOutageButAStoppedProxyIs() throws IOException {
    lab.execute(lab.primary(), "create role probe login password 'old'");
    startHaproxy(listen("1", lab.primary()));
    declare(Map.of("address", "127.0.0.1:" + port, "user", "probe", "password", "old"));
    awaitConfirmed();

    lab.execute(lab.primary(), "alter role probe password 'new'");
    assertUnverified("password authentication failed");

    stopHaproxy();
    awaitCause(Cause.ADDRESS_MISROUTED);

    Instant restarted = lab.time.now();
    startHaproxy(listen("1", lab.primary()));
    awaitCause(Cause.ADDRESS_UNVERIFIED);
    lab.execute(lab.primary(), "alter role probe password 'old'");
    assertNoInterruptionCovers(restarted);
  }

  @Test
  void passwordThatAPoolerRejectsIsNoOutage() throws IOException {
    try (LabPgBouncer pooler =
        new LabPgBouncer(lab.directory, lab.cluster, LabNode::replicationAddress)) {
      declarePooler(pooler, "outdated");

      assertUnverified("authentication failed");
    }
  }

  @Test
  void passwordThatOnlyTheServerBehindAPoolerRejectsIsNoOutage() throws IOException {
    String password = lab.cluster.writer().password();
    lab.execute(lab.primary(), "alter role writer password 'new'");
    try (LabPgBouncer pooler =
        new LabPgBouncer(lab.directory, lab.cluster, LabNode::replicationAddress)) {
      declarePooler(pooler, password);

      assertUnverified("authentication failed");
    } finally {
      lab.execute(lab.primary(), "alter role writer password '" + password + "'");
    }
  }

  @Test
  void poolerWithoutAServerIsAnOutage() throws IOException {
    try (LabPgBouncer pooler =
        new LabPgBouncer(lab.directory, lab.cluster, _ -> new HostPort("127.0.0.1", port))) {
      declarePooler(pooler, lab.cluster.writer().password());

      awaitCause(Cause.ADDRESS_MISROUTED);
    }
  }

  @Test
  void addressThatOnlyTheLeaderCannotReachIsNoOutage() throws IOException {
    startHaproxy(listen(follower(), lab.primary()));
    declare(Map.of("address", "127.0.0.{instance}:" + port));
    assertUnverified("another instance reaches the primary");

    stopHaproxy();
    awaitCause(Cause.ADDRESS_MISROUTED);

    Instant restarted = lab.time.now();
    startHaproxy(listen(follower(), lab.primary()));
    awaitCause(Cause.ADDRESS_UNVERIFIED);
    startHaproxy(listen("1", lab.primary()) + listen("2", lab.primary()));
    assertNoInterruptionCovers(restarted);
  }

  @Test
  void proxyWithoutABackendIsAnOutageAlthoughAnotherProxyWorks() throws IOException {
    startHaproxy(
        listen(follower(), lab.primary())
            + listen(lab.leader().name(), lab.primary())
            + " disabled");
    declare(Map.of("address", "127.0.0.{instance}:" + port));

    assertThat(awaitProblem().cause()).isEqualTo(Cause.ADDRESS_MISROUTED);

    Instant duringOutage = lab.time.now();
    startHaproxy(listen("1", lab.primary()) + listen("2", lab.primary()));
    awaitConfirmed();
    assertThat(Objects.requireNonNull(status().lastInterruption()).after()).isBefore(duringOutage);
  }

  @Test
  void testOfALostPrimaryDoesNotLengthenTheClientOutage() throws IOException {
    LabNode primary = lab.primary();
    // While the route is wrong, a test is waiting on the primary most of the time.
    startHaproxy(listen("1", lab.standbys().getFirst()));
    declare(Map.of("address", "127.0.0.1:" + port));
    lab.await(
        "a running test",
        () ->
            FaultLab.queryText(
                    primary, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'")
                .equals("2"));

    lab.pause(primary);
    try {
      startHaproxy(listen("1", lab.awaitFailoverFrom(primary)));
      Instant routed = lab.time.now();
      awaitConfirmed();
      assertThat(Objects.requireNonNull(status().lastInterruption()).until())
          .isBefore(routed.plusSeconds(4));
    } finally {
      lab.resume(primary);
    }
  }

  private void assertUnverified(String reason) {
    ClientProblem problem = awaitProblem();
    assertThat(problem.cause()).as(problem.detail()).isEqualTo(Cause.ADDRESS_UNVERIFIED);
    assertThat(problem.detail()).contains(reason);
    LabInstance leader = lab.leader().instance();
    lab.await(
        "readiness lists the route as not verified",
        () -> {
          assertThat(status().routedTo()).isNull();
          assertThat(status().problems())
              .extracting(ClientProblem::cause)
              .containsExactly(Cause.ADDRESS_UNVERIFIED);
          return leader.readinessService().latest(leader.cluster(FaultLab.CLUSTER).id()).stream()
              .flatMap(it -> it.unverified().stream())
              .anyMatch(it -> it.check().equals("route-checks"));
        });
  }

  /** An incident counts an interruption as downtime only if writes resumed during it. */
  private void assertNoInterruptionCovers(Instant moment) {
    awaitConfirmed();
    assertThat(Objects.requireNonNull(status().lastInterruption()).after()).isAfter(moment);
  }

  private ClientProblem awaitProblem() {
    return Eventually.value(
        "a problem", FaultLab.TIMEOUT, () -> status().problems().stream().findFirst());
  }

  private void awaitCause(Cause cause) {
    lab.await(cause.name(), () -> status().problems().stream().anyMatch(it -> it.cause() == cause));
  }

  private void awaitConfirmed() {
    lab.await(
        "a confirmed route", () -> status().routedTo() != null && status().problems().isEmpty());
  }

  private AddressStatus status() {
    LabInstance leader = lab.leader().instance();
    return Eventually.value(
        "the check",
        FaultLab.TIMEOUT,
        () -> leader.clientPaths().address(leader.cluster(FaultLab.CLUSTER).id()));
  }

  private String follower() {
    return lab.leader().name().equals("1") ? "2" : "1";
  }

  private String listen(String instance, LabNode server) {
    return "\nlisten for%1$s\n  bind 127.0.0.%1$s:%2$d\n  server primary %3$s"
        .formatted(instance, port, server.address());
  }

  private void startHaproxy(String sections) throws IOException {
    stopHaproxy();
    Path file =
        Files.writeString(
            lab.directory.resolve("haproxy.cfg"),
            "global\n  maxconn 100\ndefaults\n  timeout connect 1s\n  timeout client 1m\n  timeout server 1m"
                + sections
                + "\n");
    haproxy =
        ChildProcess.start(
            new ProcessUser.CurrentOsUser(),
            List.of("/usr/sbin/haproxy", "-f", file.toString()),
            Map.of(),
            lab.directory,
            lab.directory.resolve("haproxy.log"));
  }

  private void stopHaproxy() {
    if (haproxy != null) {
      haproxy.killTree();
      haproxy = null;
    }
  }

  private void declarePooler(LabPgBouncer pooler, String password) {
    declare(
        Map.of(
            "address",
            "127.0.0.1:" + pooler.port(),
            "user",
            "writer",
            "password",
            password,
            "database",
            LabPgBouncer.DATABASE));
  }

  private void declare(Map<String, String> clients) {
    lab.declareRouting(Map.of("clients", clients));
  }
}
