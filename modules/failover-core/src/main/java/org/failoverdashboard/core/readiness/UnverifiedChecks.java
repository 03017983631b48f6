package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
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
          check("server-checks", WORTH_KNOWING)
              .given(context -> !context.isMonitorOnly())
              .detect(it ->
                  sortedServers(it).stream()
                      .flatMap(server -> server.hitIf(!server.hasResponded())))
              .texts(
                  "a server could not be inspected",
                  "The settings, slots and access rules of {node} were not checked, because it could not be queried.",
                  "Restore access to {node}.")
              .traits(Trait.BLOCKS_SETUP)
              .hides(Input.SERVER),
          check("privileged-checks", WORTH_KNOWING)
              .detect(context -> findUnverifiedFacts(context, fact -> !fact.more().isEmpty()))
              .texts(
                  "the role may not read what a check needs",
                  "Not verified: {name}.",
                  "Grant the privileges as a superuser on the primary, in the database that Failover Dashboard connects to.")
              .sql("{value}"),
          check("query-checks", WORTH_KNOWING)
              .detect(context ->
                  findUnverifiedFacts(
                      context, fact -> fact.more().isEmpty() && !hidesBlocker(fact)))
              .texts(
                  "a check has no access to a database or file, or the query of one that is no condition of readiness fails",
                  "Not verified: {name}.",
                  "Correct that error. If pg_hba.conf rejects the connection, add the database to the role's entry on every node, and reload."),
          check("failed-checks", HOLDS_WRITES_UP)
              .detect(context -> findUnverifiedFacts(context, UnverifiedChecks::hidesBlocker))
              .texts(
                  "the query of a check that is a condition of readiness fails. The cluster is then not ready, but no operation is blocked",
                  "A failover might not work, because a check failed to run: {name}.",
                  "Correct that error. The check then runs again by itself."),
          check("route-checks", WORTH_KNOWING)
              .detect(context ->
                  context.deployment().clientProblems().stream()
                      .filter(it ->
                          it.cause() == Cause.ADDRESS_UNVERIFIED
                              || it.cause() == Cause.POOLER_UNVERIFIED)
                      .map(it -> Hit.clusterWide(it.subject(), it.detail())))
              .texts(
                  "the route through the client address or a pooler cannot be tested",
                  "Whether applications reach the primary through {name} is unknown: {value}.",
                  "Follow the finding about that route.")
              .hides(Input.ROUTES),
          check("client-access-checks", WORTH_KNOWING)
              .detect(HbaRules::findDoubtfulClients)
              .texts(
                  "a standby's pg_hba.conf may or may not admit a client",
                  "It is not known whether {node} would admit {value}.",
                  "Use the primary's authentication method and an IP address range in that entry, or test a login from that client."),
          check("load-balancer-checks", WORTH_KNOWING)
              .detect(DependentChecks::findUnknownLoadBalancers)
              .texts(
                  "a load balancer is absent while the polls of an instance are not shared",
                  "It is not known whether {value} still polls, because the leader instance lacks the recent polls of an instance.",
                  "If this lasts, restore each instance's connection to Redis.")
              .hides(Input.POLLS),
          check("host-checks", WORTH_KNOWING)
              .detect(UnverifiedChecks::findUnverifiedHostChecks)
              .texts(
                  "a test on a host could not run",
                  "Not checked on {name}: {value}.",
                  "Run failover setup {address} if a node has no host access, or update a manually installed rejoin.sh after each upgrade. Otherwise the checks run again by themselves.")
              .traits(Trait.BLOCKS_SETUP)
              .hides(Input.HOSTS));

  private UnverifiedChecks() {}

  /** Returns whether the check must not run, because it would take hidden rows for a fault. */
  static boolean isSkipped(Condition check, ReadinessContext context) {
    return check.inputs().contains(Input.SESSIONS)
        && context.primaryFacts(Kind.UNVERIFIED).anyMatch(it -> it.input() == Input.SESSIONS);
  }

  /** The inspections end in any order, which must not look like a changed result. */
  private static List<ServerInspection> sortedServers(ReadinessContext context) {
    return context.servers().stream().sorted(Comparator.comparing(it -> it.node().name())).toList();
  }

  private static Stream<ReadinessCheck> checksNeeding(Input input) {
    return ReadinessTable.CHECKS.stream().filter(check -> check.inputs().contains(input));
  }

  private static boolean hidesBlocker(Fact fact) {
    return fact.kind() == Kind.FAILED_QUERY
        && checksNeeding(fact.input()).anyMatch(check -> check.severity().preventsReadiness());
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
    String checks =
        fact.input() == Input.SERVER
            ? "all checks"
            : checksNeeding(fact.input())
                .filter(check -> ReadinessTable.applies(check, context))
                .map(Condition::id)
                .collect(Collectors.joining(", "));
    String text = "%s on %s (%s)".formatted(checks, String.join(", ", nodes), fact.value());
    return checks.isEmpty()
        ? Stream.empty()
        : Stream.of(new Hit(Optional.empty(), text, fact.more(), null, fact.input()));
  }

  private static Stream<Hit> findUnverifiedHostChecks(ReadinessContext context) {
    return context.deployment().hostChecks().stream()
        .filter(check -> check.status() == Status.UNVERIFIED && !context.isMonitorOnly())
        .filter(check -> check.subject() != Subject.BACKUP)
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
