package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.jspecify.annotations.Nullable;

/** Exports the group's verdict and its members' checks. Exports nothing without a group. */
@ApplicationScoped
class GroupMetrics {
  @Inject private ScopedMetricRegistries registries;
  @Inject private GroupMonitor group;

  private volatile List<String> members = List.of();
  private volatile boolean registered;

  @Produces
  List<PeriodicTask> tasks() {
    return group.status().isEmpty()
        ? List.of()
        : List.of(
            new PeriodicTask("export-group-metrics", Duration.ofSeconds(5), this::refresh)
                .atStartup());
  }

  private void refresh() {
    if (!registered) {
      registerGroup(Metrics.gauges(registries.forScope("group"), group));
      registered = true;
    }
    List<String> before = members;
    members = members(group).map(GroupMemberStatus::name).toList();
    before.stream()
        .filter(it -> !members.contains(it))
        .forEach(it -> registry(it).removeMatching((_, _) -> true));
    members.stream()
        .filter(it -> !before.contains(it))
        .forEach(
            it -> registerMember(Metrics.gauges(registry(it), group, new Tag("member", it)), it));
  }

  private MetricRegistry registry(String member) {
    return registries.forScope("member:" + member);
  }

  static void registerGroup(Metrics.Gauges<GroupMonitor> gauges) {
    gauges.add(
        "failover_group_protected",
        "1 if the group survives the loss of any one member; 0 if not, or if unknown",
        it -> it.status().filter(GroupStatus::tolerant).isPresent() ? 1 : 0);
    gauges.add(
        "failover_group_available",
        "1 if the control database can commit; 0 if not, or if unknown",
        it -> it.status().filter(GroupStatus::available).isPresent() ? 1 : 0);
    gauges.add(
        "failover_group_warnings",
        "Warnings about shared regions or differences between the members",
        it -> it.status().map(status -> status.warnings().size()).orElse(0));
  }

  static void registerMember(Metrics.Gauges<GroupMonitor> gauges, String name) {
    gauges.add(
        "failover_group_member_dispensable",
        "1 if the other members would continue without this one, otherwise 0",
        it -> value(it, name, member -> member.dispensable() ? 1 : 0));
    gauges.add(
        "failover_group_member_problems",
        "Checks that fail on the member",
        it -> value(it, name, member -> member.problems().size()));
    gauges.add(
        "failover_group_member_free_bytes",
        "Free space on the disk of the member's data directory",
        it -> value(it, name, GroupMemberStatus::freeBytes));
    gauges.add(
        "failover_group_member_commit_seconds",
        "Duration of the member's last test commit",
        it -> value(it, name, GroupMemberStatus::commitMillis) / 1e3);
  }

  private static Stream<GroupMemberStatus> members(GroupMonitor group) {
    return group.status().stream().flatMap(it -> it.members().stream());
  }

  private static double value(
      GroupMonitor group, String name, Function<GroupMemberStatus, @Nullable Number> figure) {
    return members(group)
        .filter(it -> it.name().equals(name))
        .findFirst()
        .map(figure)
        .map(Number::doubleValue)
        .orElse(Double.NaN);
  }
}
