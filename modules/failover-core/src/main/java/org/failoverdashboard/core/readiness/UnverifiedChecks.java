package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/**
 * Reports the checks that could not run, so that the absence of a finding is not taken for a pass.
 */
final class UnverifiedChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "server-checks",
              WORTH_KNOWING,
              "a server could not be inspected",
              context ->
                  sortedServers(context).stream()
                      .filter(
                          server -> !server.hasResponded() && !context.ownership().isMonitorOnly())
                      .map(server -> Hit.onServer(server, "", "")),
              "The settings, slots and access rules of {node} were not checked, because it could not be queried.",
              "Restore access to {node}."),
          new ReadinessCheck(
              "privileged-checks",
              WORTH_KNOWING,
              "the role may not read what a check needs",
              context -> findUnverifiedFacts(context, fact -> !fact.more().isEmpty()),
              "Not verified: {name}.",
              "Grant the privileges as a superuser on the primary, in the database that Failover Dashboard connects to.",
              "{value}"),
          new ReadinessCheck(
              "query-checks",
              WORTH_KNOWING,
              "a check has no access to a database or file, or the query of one that is no condition of readiness fails",
              context ->
                  findUnverifiedFacts(
                      context, fact -> fact.more().isEmpty() && !hidesBlocker(fact)),
              "Not verified: {name}.",
              "Correct that error. If pg_hba.conf rejects the connection, add the database to the role's entry on every node, and reload."),
          new ReadinessCheck(
              "failed-checks",
              HOLDS_WRITES_UP,
              "the query of a check that is a condition of readiness fails. The cluster is then not ready, but no operation is blocked",
              context -> findUnverifiedFacts(context, UnverifiedChecks::hidesBlocker),
              "A failover might not work, because a check failed to run: {name}.",
              "Correct that error. The check then runs again by itself."),
          new ReadinessCheck(
              "route-checks",
              WORTH_KNOWING,
              "the route through the client address or a pooler cannot be tested",
              context ->
                  context.deployment().clientProblems().stream()
                      .filter(it ->
                          it.cause() == Cause.ADDRESS_UNVERIFIED
                              || it.cause() == Cause.POOLER_UNVERIFIED)
                      .map(it -> Hit.clusterWide(it.subject(), it.detail())),
              "Whether applications reach the primary through {name} is unknown: {value}.",
              "Follow the finding client-address-unverified or pooler-unverified."),
          new ReadinessCheck(
              "client-access-checks",
              WORTH_KNOWING,
              "a standby's pg_hba.conf may or may not admit a client",
              HbaRules::findDoubtfulClients,
              "It is not known whether {node} would admit {value}.",
              "Use the primary's authentication method and an IP address range in that entry, or test a login from that client."),
          new ReadinessCheck(
              "load-balancer-checks",
              WORTH_KNOWING,
              "a load balancer is absent while the polls of an instance are not shared",
              DependentChecks::findUnknownLoadBalancers,
              "It is not known whether {value} still polls, because the leader instance lacks the recent polls of an instance.",
              "If this lasts, restore each instance's connection to Redis."),
          new ReadinessCheck(
              "host-checks",
              WORTH_KNOWING,
              "a test on a host could not run",
              UnverifiedChecks::findUnverifiedHostChecks,
              "Not checked on {name}: {value}.",
              "Run failover setup {address} if a node has no host access, or update a manually installed rejoin.sh after each upgrade. Otherwise the checks run again by themselves."));

  private UnverifiedChecks() {}

  /** Returns the checks that must not run, because they would take hidden rows for a fault. */
  static List<String> withHiddenInput(ReadinessContext context) {
    return context
        .primaryFacts(Kind.UNVERIFIED)
        .filter(fact -> fact.name().equals(ServerInspection.SESSION_CHECKS))
        .flatMap(UnverifiedChecks::checkIds)
        .toList();
  }

  /** The inspections end in any order, which must not look like a changed result. */
  private static List<ServerInspection> sortedServers(ReadinessContext context) {
    return context.servers().stream().sorted(Comparator.comparing(it -> it.node().name())).toList();
  }

  private static Stream<String> checkIds(Fact fact) {
    return Stream.of(fact.name().split(", ", -1));
  }

  private static boolean hidesBlocker(Fact fact) {
    List<String> ids = checkIds(fact).toList();
    return fact.kind() == Kind.FAILED_QUERY
        && ReadinessTable.CHECKS.stream()
            .anyMatch(check -> ids.contains(check.id()) && check.severity().preventsReadiness());
  }

  /** Privileges replicate, so each cause is reported once, with its nodes. */
  private static Stream<Hit> findUnverifiedFacts(ReadinessContext context, Predicate<Fact> filter) {
    Map<Fact, List<String>> nodesByFact = new LinkedHashMap<>();
    for (ServerInspection server : sortedServers(context)) {
      Stream.concat(server.all(Kind.UNVERIFIED), server.all(Kind.FAILED_QUERY))
          .filter(filter)
          .distinct()
          .forEach(fact ->
              nodesByFact.computeIfAbsent(fact, _ -> new ArrayList<>()).add(server.node().name()));
    }
    return nodesByFact.entrySet().stream()
        .flatMap(it -> describe(context, it.getKey(), it.getValue()));
  }

  private static Stream<Hit> describe(ReadinessContext context, Fact fact, List<String> nodes) {
    List<String> checks = checkIds(fact).filter(id -> ReadinessTable.applies(id, context)).toList();
    return checks.isEmpty()
        ? Stream.empty()
        : Stream.of(
            Hit.clusterWide(
                "%s on %s (%s)"
                    .formatted(String.join(", ", checks), String.join(", ", nodes), fact.value()),
                fact.more()));
  }

  private static Stream<Hit> findUnverifiedHostChecks(ReadinessContext context) {
    return context.deployment().hostChecks().stream()
        .filter(
            check -> check.status() == Status.UNVERIFIED && !context.ownership().isMonitorOnly())
        .map(check ->
            Hit.clusterWide(
                check.node(),
                (check.subject() == Subject.ACCESS
                        ? "rejoin, restart and replication logins"
                        : check.label())
                    + " ("
                    + check.detail()
                    + ")"));
  }
}
