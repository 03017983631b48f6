package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.CidrRange;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Evaluates a standby's pg_hba.conf for the current replication and client addresses. The first
 * matching entry decides, and no match means rejection (PostgreSQL manual, 20.1 "The pg_hba.conf
 * File").
 */
final class HbaRules {
  /** The most client addresses listed in one finding. */
  private static final int MAX_LISTED = 5;

  private HbaRules() {}

  /** Finds candidates that would reject another standby. */
  static Stream<Hit> findRejectedStandbys(ReadinessContext context) {
    return context
        .promotionAllowedStandbys()
        .flatMap(leader ->
            context
                .standbys()
                .filter(other -> rejectsStandby(context, leader, other))
                .map(other ->
                    Hit.onServer(
                        leader,
                        other.node().name(),
                        String.join(", ", sourceAddresses(context, other)))));
  }

  /**
   * Whether one standby would not let another stream from it, by the addresses from which that one
   * streams now. Where several have its name, all of them have to be refused.
   */
  static boolean rejectsStandby(
      ReadinessContext context, ServerInspection leader, ServerInspection other) {
    List<Fact> rules = leader.all(Kind.REPLICATION_RULE).toList();
    List<String> sourceAddresses = sourceAddresses(context, other);
    return leader != other
        && !rules.isEmpty()
        && !sourceAddresses.isEmpty()
        && sourceAddresses.stream().noneMatch(address -> acceptsAddress(rules, address));
  }

  /**
   * Finds candidates that would reject current clients. The finding is cluster-wide if every
   * candidate rejects all of them.
   */
  static Stream<Hit> findRejectedClients(ReadinessContext context) {
    List<String> clientAddresses =
        context
            .primaryFacts(Kind.CLIENT)
            .map(Fact::name)
            .filter(from -> !CidrRange.isLoopback(from))
            .toList();
    boolean allRejected =
        context
            .promotionAllowedStandbys()
            .allMatch(standby -> rejectedClients(standby, clientAddresses).equals(clientAddresses));
    return context
        .promotionAllowedStandbys()
        .flatMap(standby -> {
          List<String> rejectedClients = rejectedClients(standby, clientAddresses);
          Optional<Node> affectedNode =
              allRejected ? Optional.empty() : Optional.of(standby.node());
          return rejectedClients.isEmpty()
              ? Stream.empty()
              : Stream.of(new Hit(affectedNode, standby.node().name(), summarize(rejectedClients)));
        });
  }

  private static List<String> rejectedClients(ServerInspection standby, List<String> addresses) {
    List<Fact> rules = standby.all(Kind.CLIENT_RULE).toList();
    return addresses.stream()
        .filter(from -> !rules.isEmpty() && !acceptsAddress(rules, from))
        .toList();
  }

  private static String summarize(List<String> items) {
    String listedItems = String.join(", ", items.subList(0, Math.min(items.size(), MAX_LISTED)));
    return items.size() <= MAX_LISTED
        ? listedItems
        : listedItems + " and " + (items.size() - MAX_LISTED) + " more";
  }

  private static List<String> sourceAddresses(ReadinessContext context, ServerInspection standby) {
    List<String> receiverNames = standby.all(Kind.RECEIVER).map(Fact::name).toList();
    return context
        .respondingServers()
        .flatMap(server -> server.all(Kind.SENDER))
        .filter(sender -> receiverNames.contains(sender.name()) && !sender.more().isEmpty())
        .map(Fact::more)
        .distinct()
        .toList();
  }

  /** A loopback address says nothing about connections between hosts, so it is accepted. */
  private static boolean acceptsAddress(List<Fact> rules, String address) {
    Optional<Fact> first = rules.stream().filter(rule -> mayMatch(rule, address)).findFirst();
    return CidrRange.isLoopback(address) || first.filter(rule -> !isRejectRule(rule)).isPresent();
  }

  private static boolean isRejectRule(Fact rule) {
    return rule.more().isEmpty();
  }

  /**
   * Only the server can resolve a host name or {@code samenet}, so such an entry is assumed to
   * allow access.
   */
  private static boolean mayMatch(Fact rule, String address) {
    if (rule.value().isEmpty()) {
      return rule.name().equals("all") || !isRejectRule(rule);
    }
    return CidrRange.masked(rule.name(), rule.value()).contains(address);
  }
}
