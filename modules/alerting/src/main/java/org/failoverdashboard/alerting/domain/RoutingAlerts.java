package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.core.api.Readiness;

/** Alerts about the path from the applications to the primary. */
final class RoutingAlerts {
  static final String CLIENTS_MISROUTED = "clients-misrouted";

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              CLIENTS_MISROUTED,
              Severity.CRITICAL,
              Duration.ofSeconds(5),
              "the client address or a pooler does not lead to the primary, or a load balancer does not poll it",
              "the route leads to the primary",
              "Writes fail or reach a wrong server. Correct the load balancer or pooler, or switch over to a node that it knows. The command 'failover haproxy' prints the current configuration.",
              AlertConditions.matchFindings(Readiness.ROUTING_FAULTS.toArray(String[]::new))),
          new AlertRule(
              "deleted-cluster-polled",
              Severity.WARNING,
              Duration.ofSeconds(10),
              "a load balancer still polls a deleted cluster",
              "the polls stop",
              "The load balancer's next reload can leave those clients without a route to their primary. Replace the cluster's section with a fixed server, or remove it.",
              facts ->
                  facts.polledDeletedClusters().entrySet().stream()
                      .map(poll ->
                          AlertRule.AlertMatch.withoutCluster(
                              "deleted cluster " + poll.getKey(),
                              null,
                              "The load balancer at %s still polls the deleted cluster %s"
                                  .formatted(poll.getValue(), poll.getKey())))));

  private RoutingAlerts() {}
}
