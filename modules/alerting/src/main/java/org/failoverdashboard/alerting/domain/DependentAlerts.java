package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.alerting.api.Severity;

/** Alerts about the load balancers, applications and replication consumers that use a cluster. */
final class DependentAlerts {

  static final String LOCKED_OUT = "application-locked-out";
  static final String LOAD_BALANCER_LOST = "load-balancer-lost";
  static final String CONSUMER_LOST = "consumer-lost";

  private static final String DISMISS =
      " If it was retired, dismiss it on the cluster's Clients tab.";

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              LOCKED_OUT,
              Severity.CRITICAL,
              Duration.ofSeconds(2),
              "an application was active until the primary's pg_hba.conf rejected it",
              "pg_hba.conf admits it, or it is dismissed or expires",
              "The application cannot connect. Add its pg_hba.conf entry on the primary and reload."
                  + DISMISS,
              AlertConditions.matchFindings(LOCKED_OUT)),
          new AlertRule(
              LOAD_BALANCER_LOST,
              Severity.WARNING,
              Duration.ofSeconds(15),
              "a load balancer has stopped polling a cluster",
              "it polls again, or it is replaced, is dismissed or expires",
              "Its clients would not follow a failover. Check that the load balancer runs and reaches the instances."
                  + DISMISS,
              AlertConditions.matchFindings(LOAD_BALANCER_LOST)),
          new AlertRule(
              CONSUMER_LOST,
              Severity.WARNING,
              Duration.ofSeconds(2),
              "a WAL consumer or logical consumer has not streamed for 40 s",
              "it streams again, its owner drops the slot, or it is dismissed or expires",
              "A backup or subscriber receives no changes. Connect the consumer to the primary. If its slot is missing, create the slot, then take a new base backup or resynchronize the subscriber."
                  + DISMISS,
              AlertConditions.matchFindings(CONSUMER_LOST)));

  private DependentAlerts() {}
}
