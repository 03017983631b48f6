package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.dependents.HbaEntry;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** Requires proof that the standbys whose confirmation a new primary needs can log in to it. */
public final class LoginChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("login-untested", HOLDS_WRITES_UP)
              .onStandbys((context, it) ->
                  needsLogins(context.cluster(), it) ? findUntested(context, it) : Stream.empty())
              .texts(
                  "commits wait for a standby, and too few replication logins to a promotable standby have been tested",
                  "After a failover to {name}, commits could block, because the replication login of {value} has not been tested there.",
                  "The test normally follows within seconds. It needs host access from failover setup {address}, or failover_act.test_login() from docs/roles.sql and psql in the server's directory of programs."));

  private LoginChecks() {}

  /** Returns whether commits would block after this standby's promotion unless others log in. */
  public static boolean needsLogins(Cluster cluster, ServerInspection standby) {
    return standby.node().promotion().mayBecomePrimary()
        && !cluster.policy().continuesWithoutStandby()
        && ReadinessContext.requiredStandbyCount(standby) > 0;
  }

  /** Other checks report a candidate that would lack standbys whatever the tests show. */
  private static Stream<Hit> findUntested(ReadinessContext context, ServerInspection candidate) {
    SynchronousSetting setting = SynchronousCommitFindings.synchronousSetting(candidate);
    Map<Status, List<ServerInspection>> followers =
        context
            .standbys()
            .filter(standby -> !standby.node().equals(candidate.node()))
            .filter(standby -> standby.all(Kind.RECEIVER).anyMatch(it -> setting.counts(it.name())))
            .collect(Collectors.groupingBy(standby -> status(context, standby, candidate)));
    List<ServerInspection> untested = followers.getOrDefault(Status.UNVERIFIED, List.of());
    int missing = setting.needed() - followers.getOrDefault(Status.PASSED, List.of()).size();
    return missing > 0 && missing <= untested.size()
        ? untested.stream().map(it -> Hit.clusterWide(candidate.node().name(), it.node().name()))
        : Stream.empty();
  }

  private static Status status(
      ReadinessContext context, ServerInspection standby, ServerInspection candidate) {
    List<HostCheck> checks = context.deployment().hostChecks();
    // A preview has no tests at all, not even pending ones.
    boolean assumed = checks.isEmpty() || repeatsCurrentLogin(context, standby, candidate);
    return HostCheck.streamingLogin(checks, standby.node(), candidate.node())
        .orElse(assumed ? Status.PASSED : Status.UNVERIFIED);
  }

  /** The running stream has tested the same host, password and pg_hba.conf entries. */
  private static boolean repeatsCurrentLogin(
      ReadinessContext context, ServerInspection standby, ServerInspection candidate) {
    String host = candidate.node().replicationAddress().host();
    return standby.all(Kind.CONNINFO_PASSWORD).anyMatch(it -> it.name().equals("password"))
        && context
            .primary()
            .filter(primary -> primary.node().replicationAddress().host().equals(host))
            .filter(primary -> replicationEntries(primary).equals(replicationEntries(candidate)))
            .isPresent();
  }

  private static Optional<List<HbaEntry>> replicationEntries(ServerInspection server) {
    return Optional.ofNullable(server.access().entries())
        .map(all -> all.stream().filter(it -> it.databases().contains("replication")).toList());
  }
}
