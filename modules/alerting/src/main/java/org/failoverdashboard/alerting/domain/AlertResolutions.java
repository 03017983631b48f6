package org.failoverdashboard.alerting.domain;

import org.failoverdashboard.alerting.api.Alert;

/**
 * Describes the state after an alert has resolved. Repeating its summary would state the opposite.
 */
public final class AlertResolutions {
  private AlertResolutions() {}

  public static String describe(Alert alert) {
    return switch (alert.kind()) {
      case "primary-lost" -> "The outage has ended";
      case "failover-refused" -> "No failover is waiting";
      case "approval-waits" -> "No failover awaits approval";
      case "failover" -> "The failover is complete";
      case "primary-lacks-data" -> "No primary is running with missing data";
      case "primary-unverified" -> "The verification of the primary is no longer stalled";
      case "task-stalled" -> "The periodic task is no longer stalled";
      case "not-monitored" -> "Monitoring has resumed";
      case "no-primary" -> "The state of the primary is known again";
      case "two-primaries" -> "The split brain has ended";
      case "writes-stalled" -> "Commits are no longer blocked";
      case "slow" -> "The primary is no longer slow to respond";
      case "slow-commits" -> "Commits are no longer slow";
      case "slower-than-usual" -> "Latency is back to normal";
      case "no-standby" -> "A standby is streaming, or none is in service";
      case "synchronous-goal-unmet" -> "Commits no longer bypass the synchronous goal";
      case "rejoin-failed" -> "The rejoin is no longer failing";
      case "rebuild-needed" -> "No standby needs a rebuild";
      case "lag" -> "Replay lag is within its limits";
      case "region-lost" -> "Nodes respond again in " + alert.subject();
      case "storm-brake" -> "The mass-failover circuit breaker is released";
      case "not-ready" -> "No readiness finding blocks a failover";
      case "certificate-ends" -> "No certificate is known to expire within 30 days";
      case "command-failed" -> "No fence command or hook is failing";
      case "clients-misrouted" -> "No route is known to miss the primary";
      case "application-locked-out" ->
          "pg_hba.conf admits the application, or it is no longer tracked";
      case "load-balancer-lost" -> "The load balancer polls again, or is no longer tracked";
      case "consumer-lost" -> "The consumer streams again, or is no longer tracked";
      case "slot-retains-wal" -> "The slot is in use, dropped or within the limit";
      case "setup-broken" -> "No host or load balancer check is failing";
      case "archiving-fails" -> "No archiver is known to fail";
      case "archiving-stopped" -> "WAL archiving is configured again, or its end was accepted";
      case "protection-lost" -> "The cluster is managed here again, or the change was accepted";
      case "archive-gap" -> "The archive gap is closed or dismissed";
      case "paused" -> "Automatic failover is no longer paused";
      case "group-at-risk" -> "The group survives the loss of any one member";
      case "redis-away" -> "Redis is available";
      case "history-not-written" -> "History is being written again";
      case "not-told" -> "Delivery to " + alert.subject() + " is no longer failing";
      // Other alerts can also expire or give way to a worse one, so no recovery is claimed.
      default -> "The %s alert for %s has ended".formatted(alert.kind(), alert.subject());
    };
  }
}
