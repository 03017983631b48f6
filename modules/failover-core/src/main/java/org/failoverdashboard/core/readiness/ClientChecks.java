package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofSeconds;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.FindingAlert;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Checks that each address, load balancer, pooler and DNS name leads to the primary and can be
 * switched.
 */
final class ClientChecks {
  private static final FindingAlert MISROUTED =
      new FindingAlert(
          "clients-misrouted",
          true,
          ofSeconds(5),
          Evidence.CHECK_PASSES,
          "The checked routes lead to the primary");

  private static final String COMMAND_REMEDY =
      "Run FAILOVER_ROUTE_COMMAND on the leader instance's host and fix the error. It is retried until it succeeds.";

  static final List<ReadinessCheck> CHECKS =
      List.of(
          clientCheck("primary-unrouted", HOLDS_WRITES_UP, Cause.PRIMARY_UNROUTED)
              .needs(Input.POLLS)
              .texts(
                  "a load balancer polls some nodes for writes, but not the primary",
                  "Clients of the load balancer at {value} cannot write, because it does not know the primary {name}.",
                  "Add {name} to the load balancer, or switch over to a node that it knows. The command 'failover haproxy' prints the current configuration.")
              .traits(Trait.MISROUTES_CLIENTS)
              .urgent("Clients cannot write")
              .opens(MISROUTED),
          clientCheck("client-address-misrouted", HOLDS_WRITES_UP, Cause.ADDRESS_MISROUTED)
              .needs(Input.ROUTES)
              .texts(
                  "the address that applications use has not led to the primary reliably for 10 s",
                  "Applications do not reach the primary through {name}: {value}.",
                  "Check the load balancer at that address. The command 'failover haproxy' prints the current configuration.")
              .traits(Trait.MISROUTES_CLIENTS)
              .urgent("Clients misrouted")
              .opens(MISROUTED),
          clientCheck("client-address-unverified", WORTH_KNOWING, Cause.ADDRESS_UNVERIFIED)
              .texts(
                  "the address that applications use cannot be tested",
                  "The route through {name} cannot be tested: {value}.",
                  "Correct the check's login under Client routing, or let every instance connect to the address. Without a login of its own, the test needs a free connection and PL/pgSQL on the primary."),
          clientCheck("load-balancer-outdated", WORTH_KNOWING, Cause.LOAD_BALANCER_OUTDATED)
              .needs(Input.POLLS)
              .texts(
                  "a load balancer polls a node that is not in the cluster",
                  "The load balancer at {value} lists {name}, which is not a node of this cluster.",
                  "Remove that server and reload the load balancer. The command 'failover haproxy' prints the current configuration.")
              .urgent("Load balancer outdated")
              .opens(HostChecks.SETUP_BROKEN),
          clientCheck("pooler-misrouted", HOLDS_WRITES_UP, Cause.POOLER_MISROUTED)
              .needs(Input.ROUTES)
              .texts(
                  "a pooler does not lead to the primary",
                  "Pooler {name} does not lead to the primary: {value}.",
                  "Check its config_file for the current primary, or the health checks of the proxy behind it.")
              .traits(Trait.MISROUTES_CLIENTS)
              .urgent("Clients misrouted")
              .opens(MISROUTED),
          clientCheck("pooler-paused", HOLDS_WRITES_UP, Cause.POOLER_PAUSED)
              .texts(
                  "a pooler stays paused",
                  "Pooler {name} is holding back its clients: {value}.",
                  "If it was paused manually, run RESUME on its console."),
          clientCheck("pooler-unavailable", FORBIDS_SWITCHOVER, Cause.POOLER_UNAVAILABLE)
              .texts(
                  "a pooler's console is unavailable",
                  "Pooler {name} is unavailable, so it cannot be paused or switched.",
                  "Start it, correct its user and password, or remove it from the cluster. Error: {value}."),
          clientCheck("pooler-not-switchable", FORBIDS_SWITCHOVER, Cause.POOLER_NOT_SWITCHABLE)
              .texts(
                  "a pooler lacks a declared database, admin access or a way to change its route",
                  "Pooler {name} cannot be switched: {value}.",
                  "Correct its configuration or its entry in the inventory."),
          clientCheck("pooler-unverified", WORTH_KNOWING, Cause.POOLER_UNVERIFIED)
              .texts(
                  "the route through the proxy behind a pooler cannot be tested",
                  "The route of pooler {name} cannot be confirmed, so a switchover resumes it after a fixed 5 s: {value}.",
                  "Let the pooler's user log in to PostgreSQL through the proxy, with the same password. It needs no privileges."),
          clientCheck("pooler-session-mode", WORTH_KNOWING, Cause.POOLER_SESSION_MODE)
              .texts(
                  "a pooler uses session pooling",
                  "Pooler {name} drains only when its clients disconnect, so a switchover may be refused: {value}.",
                  "Set pool_mode = transaction if the applications allow it."),
          clientCheck("pooler-auth-query", WORTH_KNOWING, Cause.POOLER_AUTH_QUERY)
              .texts(
                  "a pooler may need a database to authenticate its console user",
                  "Pooler {name} may refuse console logins during a pause or an outage: {value}.",
                  "Make sure that this user is in auth_file, which cannot be checked from here. Otherwise, the pooler may not be resumed or rerouted."),
          clientCheck("dns-not-updated", HOLDS_WRITES_UP, Cause.DNS_NOT_UPDATED)
              .texts(
                  "a DNS name is outdated, or its server rejects a test update",
                  "The name {name} does not follow the primary: {value}.",
                  "Check the name server, the TSIG key and the zone's update policy.")
              .outageAfterPromoting(ReadinessCheck::anyStandby),
          clientCheck("dns-ports", WORTH_KNOWING, Cause.DNS_PORTS)
              .texts(
                  "a cluster with a DNS name has nodes on different ports",
                  "Clients of {name} may use the wrong port after a failover: {value}.",
                  "Use the same port on all nodes."),
          clientCheck("route-command-pending", HOLDS_WRITES_UP, Cause.COMMAND_PENDING)
              .texts(
                  "the route command has not succeeded for the current primary within 10 s",
                  "Clients may not reach the primary {name}, because the route command {value}.",
                  COMMAND_REMEDY)
              .traits(Trait.MISROUTES_CLIENTS)
              .outageAfterPromoting(ReadinessCheck::anyStandby)
              .urgent("Clients misrouted")
              .opens(MISROUTED),
          clientCheck("route-command-failing", HOLDS_WRITES_UP, Cause.COMMAND_FAILING)
              .texts(
                  "the route command has succeeded for the current primary, but its repetition fails",
                  "Clients would not follow a new primary, because the route command {value}.",
                  COMMAND_REMEDY)
              .outageAfterPromoting(ReadinessCheck::anyStandby)
              .important("Route command fails")
              .warning(ofSeconds(60), Evidence.CHECK_PASSES, "The route command succeeds again"),
          check("load-balancer-ignored", WORTH_KNOWING)
              .detect(ClientChecks::findIgnoredLoadBalancers)
              .texts(
                  "a client polls for writes regularly without the cluster's token",
                  "Polls from {value} have no valid token, so it is not checked whether clients there can reach {node} after its promotion.",
                  "If that is a load balancer, add the token to its checks for writes. The command 'failover haproxy' prints the current configuration."),
          check("load-balancer-incomplete", WORTH_KNOWING)
              .needs(Input.POLLS)
              .detect(context ->
                  problems(context, Cause.LOAD_BALANCER_INCOMPLETE)
                      .map(it -> new Hit(context.cluster().node(it.subject()), "", it.detail())))
              .texts(
                  "a load balancer polls some nodes for writes, but not a promotable one",
                  "{node} is unknown to the load balancer at {value}, whose clients cannot write while it is the primary.",
                  "Add a server line for {node} and reload the load balancer. The command 'failover haproxy' prints the current configuration.")
              .outageAfterPromoting((_, hit) -> hit.node().map(Node::name).stream())
              .urgent("Load balancer incomplete")
              .opens(HostChecks.SETUP_BROKEN));

  private ClientChecks() {}

  /** Each standby gets a finding, so that the plan of a switchover to it shows the finding. */
  private static Stream<Hit> findIgnoredLoadBalancers(ReadinessContext context) {
    return HbaRules.summarize(
            problems(context, Cause.LOAD_BALANCER_IGNORED).map(ClientProblem::subject))
        .flatMap(clients ->
            context.promotionAllowedStandbys().map(standby -> Hit.onServer(standby, "", clients)));
  }

  private static ReadinessCheck clientCheck(String id, Severity severity, Cause cause) {
    return check(id, severity)
        .detect(it ->
            problems(it, cause)
                .map(problem -> Hit.clusterWide(problem.subject(), problem.detail())));
  }

  private static Stream<ClientProblem> problems(ReadinessContext context, Cause cause) {
    return context.deployment().clientProblems().stream().filter(it -> it.cause() == cause);
  }
}
