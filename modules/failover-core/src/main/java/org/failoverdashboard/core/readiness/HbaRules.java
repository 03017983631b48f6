package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.CidrRange;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;

/**
 * Evaluates a standby's pg_hba.conf for the current replication and client addresses. The first
 * matching entry decides, and no match means rejection (PostgreSQL manual, 20.1 "The pg_hba.conf
 * File").
 */
final class HbaRules {
  /** The most client addresses listed in one finding. */
  private static final int SHOWN = 5;

  private HbaRules() {}

  /** Finds candidates that would reject another standby. */
  static Stream<Hit> refusals(ReadinessContext facts) {
    return facts
        .standbys()
        .filter(leader -> leader.node().promotion() == Promotion.ALLOWED)
        .flatMap(leader ->
            facts
                .standbys()
                .filter(other -> refuses(facts, leader, other))
                .map(other ->
                    Hit.on(
                        leader, other.node().name(), String.join(", ", addresses(facts, other)))));
  }

  /**
   * Whether one standby would not let another stream from it, by the addresses from which that one
   * streams now. Where several have its name, all of them have to be refused.
   */
  static boolean refuses(ReadinessContext facts, ServerInspection leader, ServerInspection other) {
    List<Fact> rules = leader.all(Kind.REPLICATION_RULE).toList();
    List<String> from = addresses(facts, other);
    return leader != other
        && !rules.isEmpty()
        && !from.isEmpty()
        && from.stream().noneMatch(address -> admits(rules, address));
  }

  /**
   * Finds candidates that would reject current clients. The finding is cluster-wide if the first
   * candidate rejects all of them.
   */
  static Stream<Hit> clientsRefused(ReadinessContext facts) {
    List<String> clients =
        facts.primary().stream()
            .flatMap(it -> it.all(Kind.CLIENT))
            .map(Fact::name)
            .filter(from -> !CidrRange.isLoopback(from))
            .toList();
    return facts
        .standbys()
        .filter(standby -> standby.node().promotion() == Promotion.ALLOWED)
        .flatMap(standby -> {
          List<Fact> rules = standby.all(Kind.CLIENT_RULE).toList();
          List<String> refused =
              clients.stream().filter(from -> !rules.isEmpty() && !admits(rules, from)).toList();
          boolean next =
              facts
                  .lost()
                  .bestCandidate()
                  .filter(it -> it.node().equals(standby.node()))
                  .isPresent();
          Optional<Node> about =
              next && refused.size() == clients.size()
                  ? Optional.empty()
                  : Optional.of(standby.node());
          return refused.isEmpty()
              ? Stream.empty()
              : Stream.of(new Hit(about, standby.node().name(), someOf(refused)));
        });
  }

  private static String someOf(List<String> all) {
    String some = String.join(", ", all.subList(0, Math.min(all.size(), SHOWN)));
    return all.size() <= SHOWN ? some : some + " and " + (all.size() - SHOWN) + " more";
  }

  private static List<String> addresses(ReadinessContext facts, ServerInspection standby) {
    List<String> names = standby.all(Kind.RECEIVER).map(Fact::name).toList();
    return facts
        .answered()
        .flatMap(server -> server.all(Kind.SENDER))
        .filter(sender -> names.contains(sender.name()) && !sender.more().isEmpty())
        .map(Fact::more)
        .distinct()
        .toList();
  }

  /** A loopback address says nothing about connections between hosts, so it is accepted. */
  private static boolean admits(List<Fact> rules, String address) {
    Optional<Fact> first = rules.stream().filter(rule -> mayCover(rule, address)).findFirst();
    return CidrRange.isLoopback(address) || first.filter(rule -> !rejects(rule)).isPresent();
  }

  private static boolean rejects(Fact rule) {
    return rule.more().isEmpty();
  }

  /**
   * Only the server can resolve a host name or {@code samenet}, so such an entry is assumed to
   * allow access.
   */
  private static boolean mayCover(Fact rule, String address) {
    if (rule.value().isEmpty()) {
      return rule.name().equals("all") || !rejects(rule);
    }
    return CidrRange.masked(rule.name(), rule.value()).contains(address);
  }
}
