package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertConditions.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertRules.DATABASE_UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertDescriber;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;

/** Alerts about Failover Dashboard itself and its dependencies. */
final class InstanceAlerts {
  static final String INSTANCE_LOST = "observer-lost";

  /** Instances send a heartbeat every second. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(30);

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              INSTANCE_LOST,
              WARNING,
              NO_DELAY,
              "a Failover Dashboard instance has sent no heartbeat for 30 s",
              "the instance returns, or ten minutes have passed and it is not a member of the group",
              "Fewer instances are available to confirm a failure. Check the instance's"
                  + " host and its Failover Dashboard service.",
              facts ->
                  facts.instances().stream()
                      .filter(instance -> instance.age().compareTo(HEARTBEAT_TIMEOUT) > 0)
                      .map(instance ->
                          AlertMatch.withoutCluster(
                              "observer " + instance.name(),

                              // The notification of a lost region covers its instances.
                              RegionAlerts.lostRegionCodes(facts).contains(instance.region())
                                  ? instance.region()
                                  : null,
                              "Failover Dashboard instance %s is unresponsive"
                                      .formatted(instance.name())
                                  + facts
                                      .network()
                                      .group()
                                      .filter(group -> !group.tolerant())
                                      .map(group -> ". " + group.summary())
                                      .orElse("")))),
          new AlertRule(
              "group-at-risk",
              WARNING,
              ONE_MINUTE,
              "a group cannot survive the loss of another member, or its members share a region or differ in their settings",
              "the group is protected and has no warnings",
              "Automatic failover may stop with the next fault. Run failover group status on a member. Start, replace or correct the member that it names.",
              facts ->
                  facts
                      .network()
                      .group()
                      .filter(group -> !group.tolerant() || !group.warnings().isEmpty())
                      .stream()
                      .map(group ->
                          AlertMatch.withoutCluster(
                              "fleet",
                              null,
                              "Failover Dashboard is at risk. "
                                  + (group.tolerant()
                                      ? String.join(" ", group.warnings())
                                      : group.summary())))),
          new AlertRule(
              "instance-stalled",
              WARNING,
              NO_DELAY,
              "an instance's watchdog found that probing or supervision had stopped",
              "ten minutes have passed",
              "The instance gives up leadership and exits. Check that it has restarted, and report the"
                  + " defect with stalled-threads.txt from its log directory.",
              facts ->
                  facts.instances().stream()
                      .filter(instance -> instance.stallReason() != null)
                      .map(instance ->
                          AlertMatch.withoutCluster(
                              "observer " + instance.name(),
                              null,
                              "Failover Dashboard instance %s stalled: %s"
                                  .formatted(instance.name(), instance.stallReason())))
                      .distinct()),
          new AlertRule(
              AlertRules.TASK_STALLED,
              WARNING,
              NO_DELAY,
              "a periodic task of the leader instance is stuck or keeps failing for a minute, and for ten of its intervals",
              "the task succeeds, or another instance becomes the leader",
              "The task's work, such as rejoins or evacuations, is not being done. Look for its name in the instance's log, and restart the instance if it is stuck. If alerts themselves cannot be evaluated, this alert is critical and goes to all channels.",
              facts ->
                  facts.stalledTasks().isEmpty()
                      ? Stream.empty()
                      : Stream.of(
                          AlertMatch.withoutCluster(
                              "fleet",
                              null,
                              "Periodic work has stalled on the leader instance: "
                                  + AlertDescriber.abbreviate(facts.stalledTasks())))),
          new AlertRule(
              "redis-away",
              WARNING,
              ONE_MINUTE,
              "Redis is unavailable",
              "Redis is available",
              "Monitoring and failover continue, but instances no longer share live"
                  + " status. Check the Redis server and the network path to it.",
              facts ->
                  facts.sharing()
                      ? Stream.empty()
                      : Stream.of(
                          AlertMatch.withoutCluster("fleet", null, "Redis is unavailable"))),
          new AlertRule(
              DATABASE_UNAVAILABLE,
              CRITICAL,
              ONE_MINUTE,
              "the control database is unavailable",
              "the control database is available",
              "Failover requires the control database. Restore it first. This alert"
                  + " goes to all channels, regardless of routes and silences. Other"
                  + " instances send it after three minutes if they have also lost contact"
                  + " with the leader instance.",
              // This alert cannot be stored, so a separate notifier sends it from memory.
              _ -> Stream.empty()),
          new AlertRule(
              AlertRules.FAILOVER_UNAVAILABLE,
              CRITICAL,
              LeaderlessAlerts.DELAY,
              "an instance finds no primary in a cluster, and no leader instance is known",
              "the cluster has a primary again",
              "Restore the control database or a member of the group. If you cannot, make sure that the primary and the unreachable instances are stopped, then run the emergency failover. This alert goes to all channels.",
              // LeaderlessAlerts evaluates this rule, because the alert cannot be stored.
              _ -> Stream.empty()),
          new AlertRule(
              "history-not-written",
              WARNING,
              ONE_MINUTE,
              "events cannot be written to the control database",
              "events are written again",
              "Events are buffered in the local journal. Check the control database's"
                  + " disk space and log.",
              facts ->
                  facts.storing()
                      ? Stream.empty()
                      : Stream.of(
                          AlertMatch.withoutCluster(
                              "fleet", null, "History cannot be written to the control database"))),
          new AlertRule(
              "not-told",
              WARNING,
              NO_DELAY,
              "delivery to a channel fails twice in a row; the other channels are notified",
              "a retry or a test succeeds, or no notification is pending",
              "Notifications to this channel are delayed and retried automatically."
                  + " Check the error in Alert settings, fix the channel and send a test.",
              facts ->
                  facts.channels().stream()
                      .filter(channel -> channel.failures() > 1)
                      .map(channel ->
                          AlertMatch.withoutCluster(
                              "channel " + channel.name(),
                              null,
                              "Delivery to channel %s is failing. %s"
                                  .formatted(channel.name(), channel.trouble())))));

  private InstanceAlerts() {}
}
