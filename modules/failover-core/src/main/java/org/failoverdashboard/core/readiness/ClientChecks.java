package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.Finding.Severity;

/**
 * Checks that each address, load balancer, pooler and DNS name leads to the primary and can be
 * switched.
 */
final class ClientChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          createCheck(
              "primary-unrouted",
              Severity.HOLDS_WRITES_UP,
              Cause.PRIMARY_UNROUTED,
              "a load balancer polls some nodes for writes, but not the primary",
              "Clients of the load balancer at {value} cannot write, because it does not know the primary {name}.",
              "Add {name} to the load balancer, or switch over to a node that it knows. The command 'failover haproxy' prints the current configuration."),
          createCheck(
              "client-address-misrouted",
              Severity.HOLDS_WRITES_UP,
              Cause.ADDRESS_MISROUTED,
              "the address that applications use has not led to the primary reliably for 10 s",
              "Applications do not reach the primary through {name}: {value}.",
              "Check the load balancer at that address. The command 'failover haproxy' prints the current configuration."),
          createCheck(
              "client-address-unverified",
              Severity.WORTH_KNOWING,
              Cause.ADDRESS_UNVERIFIED,
              "the address that applications use cannot be tested",
              "The route through {name} cannot be tested: {value}.",
              "Correct the check's login under Client routing, or let every instance connect to the address. Without a login of its own, the test needs a free connection and PL/pgSQL on the primary."),
          createCheck(
              "load-balancer-outdated",
              Severity.WORTH_KNOWING,
              Cause.LOAD_BALANCER_OUTDATED,
              "a load balancer polls a node that is not in the cluster",
              "The load balancer at {value} lists {name}, which is not a node of this cluster.",
              "Remove that server and reload the load balancer. The command 'failover haproxy' prints the current configuration."),
          createCheck(
              "pooler-misrouted",
              Severity.HOLDS_WRITES_UP,
              Cause.POOLER_MISROUTED,
              "a pooler does not lead to the primary",
              "Pooler {name} does not lead to the primary: {value}.",
              "Check its config_file for the current primary, or the health checks of the proxy behind it."),
          createCheck(
              "pooler-paused",
              Severity.HOLDS_WRITES_UP,
              Cause.POOLER_PAUSED,
              "a pooler stays paused",
              "Pooler {name} is holding back its clients: {value}.",
              "If it was paused manually, run RESUME on its console."),
          createCheck(
              "pooler-unavailable",
              Severity.FORBIDS_SWITCHOVER,
              Cause.POOLER_UNAVAILABLE,
              "a pooler's console is unavailable",
              "Pooler {name} is unavailable, so it cannot be paused or switched.",
              "Start it, correct its user and password, or remove it from the cluster. Error: {value}."),
          createCheck(
              "pooler-not-switchable",
              Severity.FORBIDS_SWITCHOVER,
              Cause.POOLER_NOT_SWITCHABLE,
              "a pooler lacks a declared database, admin access or a way to change its route",
              "Pooler {name} cannot be switched: {value}.",
              "Correct its configuration or its entry in the inventory."),
          createCheck(
              "pooler-unverified",
              Severity.WORTH_KNOWING,
              Cause.POOLER_UNVERIFIED,
              "the route through the proxy behind a pooler cannot be tested",
              "The route of pooler {name} cannot be confirmed, so a switchover resumes it after a fixed 5 s: {value}.",
              "Let the pooler's user log in to PostgreSQL through the proxy, with the same password. It needs no privileges."),
          createCheck(
              "pooler-session-mode",
              Severity.WORTH_KNOWING,
              Cause.POOLER_SESSION_MODE,
              "a pooler uses session pooling",
              "Pooler {name} drains only when its clients disconnect, so a switchover may be refused: {value}.",
              "Set pool_mode = transaction if the applications allow it."),
          createCheck(
              "pooler-auth-query",
              Severity.WORTH_KNOWING,
              Cause.POOLER_AUTH_QUERY,
              "a pooler may need a database to authenticate its console user",
              "Pooler {name} may refuse console logins during a pause or an outage: {value}.",
              "Make sure that this user is in auth_file, which cannot be checked from here. Otherwise, the pooler may not be resumed or rerouted."),
          createCheck(
              "dns-not-updated",
              Severity.HOLDS_WRITES_UP,
              Cause.DNS_NOT_UPDATED,
              "a DNS name is outdated, or its server rejects a test update",
              "The name {name} does not follow the primary: {value}.",
              "Check the name server, the TSIG key and the zone's update policy."),
          createCheck(
              "dns-ports",
              Severity.WORTH_KNOWING,
              Cause.DNS_PORTS,
              "a cluster with a DNS name has nodes on different ports",
              "Clients of {name} may use the wrong port after a failover: {value}.",
              "Use the same port on all nodes."),
          new ReadinessCheck(
              "load-balancer-ignored",
              Severity.WORTH_KNOWING,
              "a client polls for writes regularly without the cluster's token",
              ClientChecks::findIgnoredLoadBalancers,
              "Polls from {value} have no valid token, so it is not checked whether clients there can reach {node} after its promotion.",
              "If that is a load balancer, add the token to its checks for writes. The command 'failover haproxy' prints the current configuration."),
          new ReadinessCheck(
              "load-balancer-incomplete",
              Severity.WORTH_KNOWING,
              "a load balancer polls some nodes for writes, but not a promotable one",
              context ->
                  context.deployment().clientProblems().stream()
                      .filter(problem -> problem.cause() == Cause.LOAD_BALANCER_INCOMPLETE)
                      .map(problem ->
                          new ReadinessCheck.Hit(
                              context.cluster().node(problem.subject()), "", problem.detail())),
              "{node} is unknown to the load balancer at {value}, whose clients cannot write while it is the primary.",
              "Add a server line for {node} and reload the load balancer. The command 'failover haproxy' prints the current configuration."));

  private ClientChecks() {}

  /** Each standby gets a finding, so that the plan of a switchover to it shows the finding. */
  private static Stream<ReadinessCheck.Hit> findIgnoredLoadBalancers(ReadinessContext context) {
    return HbaRules.summarize(
            context.deployment().clientProblems().stream()
                .filter(problem -> problem.cause() == Cause.LOAD_BALANCER_IGNORED)
                .map(ClientProblem::subject))
        .flatMap(clients ->
            context
                .promotionAllowedStandbys()
                .map(standby -> ReadinessCheck.Hit.onServer(standby, "", clients)));
  }

  private static ReadinessCheck createCheck(
      String id,
      Severity severity,
      Cause cause,
      String condition,
      String consequence,
      String remedy) {
    return new ReadinessCheck(
        id,
        severity,
        condition,
        context ->
            context.deployment().clientProblems().stream()
                .filter(problem -> problem.cause() == cause)
                .map(
                    problem -> ReadinessCheck.Hit.clusterWide(problem.subject(), problem.detail())),
        consequence,
        remedy);
  }
}
