package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.common.text.UnitFormat;

/** Where a cluster's promotable nodes are, and what that means for commits and failovers. */
record Sites(ClusterLayout cluster, Map<String, String> regionsByNode, FailureDomains domains) {
  /** Whether the primary has a standby beside it, and exactly one other failure domain exists. */
  boolean isTwoDataCenters() {
    return count(this::domain) == 2 && !automaticTargets().isEmpty();
  }

  /** Whether the stored policy has {@code other_domains: manual}. */
  boolean needsApproval() {
    return cluster.inventory().at("/policy/other_domains").asText().equals("manual");
  }

  /** Whether a standby would have no standby of its own after the loss of the primary's site. */
  boolean leavesOneNode() {
    return distantStandbys().size() == 1;
  }

  /** Returns the number of failure domains for a goal that spans them, and else of regions. */
  long count(Durability goal) {
    return count(goal.spansDomains() ? this::domain : this::region);
  }

  private long count(Function<Member, String> place) {
    return Stream.concat(Stream.of(cluster.primary()), standbys()).map(place).distinct().count();
  }

  String describeLayout() {
    return "The nodes are in two sites: %s in %s, and %s in %s"
        .formatted(
            ClusterLayout.names(
                Stream.concat(Stream.of(cluster.primary()), localStandbys()).toList()),
            home(),
            ClusterLayout.names(distantStandbys()),
            domain(distantStandbys().getFirst()));
  }

  /**
   * Returns the consequences of {@code other_domains: manual}.
   *
   * @param goal the one in effect after setup; {@code KEEP} for a list that a user maintains
   */
  List<String> describeApproval(Durability goal) {
    String automatic =
        automaticTargets().isEmpty()
            ? "No failover is automatic, because %s has no standby for that".formatted(home())
            : "An automatic failover stays in %s, and promotes %s"
                .formatted(home(), alternatives(automaticTargets()));
    if (distantStandbys().isEmpty()) {
      return List.of(automatic, "A standby that you add in another site will need approval");
    }
    List<String> lines = new ArrayList<>();
    lines.add(automatic);
    lines.add(
        "If %s is lost, writes stop until you approve a failover to %s. A critical alert gives the command"
            .formatted(home(), alternatives(distantStandbys())));
    lines.add(describeLoss(goal));
    if (leavesOneNode() && goal != Durability.ASYNC && goal != Durability.KEEP) {
      lines.add(
          "After that failover, %s has no standby. Until one returns, it commits only with --on-no-standby continue"
              .formatted(alternatives(distantStandbys())));
    }
    lines.add(
        "The rule follows the primary: after a move to another site, the way back needs approval");
    return lines;
  }

  private String describeLoss(Durability goal) {
    boolean confirmedAtHome =
        localStandbys()
            .anyMatch(
                it -> goal == Durability.NODE || !region(it).equals(region(cluster.primary())));
    return switch (goal) {
      case KEEP ->
          "Your synchronous_standby_names decides which commits survive the loss of a site";
      case ASYNC -> "Commits do not wait for a standby, so any failover can lose the latest ones";
      case BOUNDED ->
          "Commits keep their local speed, and the loss of %s loses at most max_loss_bytes of WAL"
              .formatted(home());
      case NODE, REGION, DOMAIN ->
          goal != Durability.DOMAIN && confirmedAtHome
              ? "Commits keep their local speed, so the loss of %s can lose the latest ones. With --durability domain, they wait for another site"
                  .formatted(home())
              : "Each commit waits for another site, which adds a round trip. Those commits survive the loss of "
                  + home();
    };
  }

  /** Returns the consequences of the goal {@code bounded}. */
  List<String> describeLossLimit(long limitBytes) {
    String limit = UnitFormat.bytes(limitBytes);
    return List.of(
        localStandbys().findAny().isPresent()
            ? "The loss of the primary alone loses no commit. The loss of %s loses at most %s"
                .formatted(home(), limit)
            : "%s has no standby, so even the loss of the primary alone can lose up to %s"
                .formatted(home(), limit),
        "Local speed needs an instance in %s, which receives all WAL and stores none. Without one, each commit waits for another site"
            .formatted(home()));
  }

  private static String alternatives(List<Member> members) {
    return members.stream().map(Member::name).collect(Collectors.joining(" or "));
  }

  private List<Member> automaticTargets() {
    return localStandbys().filter(it -> !cluster.promotion(it).equals("manual")).toList();
  }

  private Stream<Member> localStandbys() {
    return standbys().filter(it -> domain(it).equals(home()));
  }

  private List<Member> distantStandbys() {
    return standbys().filter(it -> !domain(it).equals(home())).toList();
  }

  private Stream<Member> standbys() {
    return cluster.promotableStandbys().stream();
  }

  private String home() {
    return domain(cluster.primary());
  }

  private String domain(Member member) {
    return domains.of(region(member));
  }

  private String region(Member member) {
    return regionsByNode.getOrDefault(member.name(), "");
  }
}
