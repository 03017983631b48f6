package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofPrimary;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Response;
import org.failoverdashboard.regions.api.postgres.QuorumList;

/** Where the primary and its commits are less protected than one would think. Forbids nothing. */
final class ProtectionChecks {
  /** Where a setting comes from that is this user's or this database's, not the server's. */
  private static final Set<String> OF_ROLE = Set.of("user", "database", "database user");

  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "control-database-beside",
              WORTH_KNOWING,
              "the control database stands in the region of the primary, by FAILOVER_DB_REGION",
              facts ->
                  facts.snapshot().observations().primary().stream()
                      .map(primary -> primary.node().region())
                      .filter(region -> region.equals(facts.equipment().controlRegion()))
                      .map(region -> Hit.everywhere(region, "")),
              "Were region {name} lost, nobody would be promoted by itself: the control database"
                  + " stands there too, and without it no failover begins.",
              "Move it to a region without a primary, or give it two synchronous standbys in"
                  + " other places, as docs/foundations.md says. Until then promote a standby by hand when that"
                  + " region is lost: clients are led there.",
              null),
          new ReadinessCheck(
              "away-from-home",
              WORTH_KNOWING,
              "the policy has a home, and a standby is in a region that it prefers to the"
                  + " primary's",
              facts ->
                  facts.cluster().policy().home().equals("never")
                      ? Stream.empty()
                      : facts
                          .standbys()
                          .filter(it -> facts.cluster().nearerHome().contains(it.node()))
                          .map(standby -> Hit.on(standby, standby.node().region(), "")),
              "The primary is away from home: the policy prefers region {name}, where {node} is.",
              "Order a switchover to {node} when it suits. Where the policy's home names hours,"
                  + " that is done by itself then.",
              null),
          new ReadinessCheck(
              "witness-by-cascade",
              WORTH_KNOWING,
              "one standby streams from the primary, and all others behind it",
              facts -> facts.onlyWitness().stream().map(witness -> Hit.on(witness, "", "")),
              "{node} alone can tell whether the primary is dead: were both lost together, nobody"
                  + " would be promoted before you order it.",
              "Turn a standby behind it towards the primary, best one in another region.",
              null),
          new ReadinessCheck(
              "less-protected-after",
              WORTH_KNOWING,
              "the commits of a standby would wait for fewer standbys than the primary's, or fewer"
                  + " could confirm them",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary ->
                          facts
                              .standbys()
                              .flatMap(standby ->
                                  CommitWaits.lessProtected(facts, primary, standby)
                                      .map(why ->
                                          Hit.on(
                                              standby, why, CommitWaits.protection(facts, primary)))
                                      .stream())),
              "Were {node} the primary, less would be protected than today: {name}.",
              "Give all nodes the same setting, which names all of them: none waits for itself.",
              "{value}" + RELOAD),
          new ReadinessCheck(
              "waits-no-more",
              WORTH_KNOWING,
              "the primary waits for no standby, a standby would wait as the primary, and as many as"
                  + " it wants stream",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary -> CommitWaits.waitsNoMore(facts, primary)),
              "{node} confirms commits that it alone holds, and {name} in its place would not: they"
                  + " are lost if {node} dies.",
              "If its commits went on without a standby for a while (commit-alone), have them wait"
                  + " again: enough standbys stream.",
              "ALTER SYSTEM SET synchronous_standby_names = '{value}'" + RELOAD),
          new ReadinessCheck(
              "less-kept-after",
              WORTH_KNOWING,
              "the primary archives its WAL, or lets others decode it, and a standby would not",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary ->
                          facts
                              .standbys()
                              .flatMap(standby ->
                                  FollowerFindings.lessKept(primary, standby)
                                      .map(what -> Hit.on(standby, what, "")))),
              "Were {node} the primary, {name}.",
              "Give it the archive_mode, archive_command and wal_level of the primary, and restart"
                  + " it when that suits.",
              null),
          new ReadinessCheck(
              "does-not-wait",
              WORTH_KNOWING,
              "commits wait for standbys, but not those of a role, a database or a subscription",
              facts ->
                  facts.primary().stream()
                      .filter(primary -> facts.synchronous())
                      .flatMap(primary ->
                          facts
                              .exempt()
                              .map(owner ->
                                  Hit.on(primary, owner, CommitWaits.waitingAgain(owner)))),
              "What {name} confirms on {node} does not wait for a standby's disk: a failover may lose"
                  + " it.",
              "Leave it so where that is meant; otherwise have it wait.",
              "{value}"),
          new ReadinessCheck(
              "may-insist",
              WORTH_KNOWING,
              "commits of a role or database wait for nobody, whatever the server says",
              ofPrimary(Kind.LOOSE_ROLE),
              "A session with the settings of {name} that sets itself read-write goes on writing on"
                  + " a fenced {node}: a switchover that sees one is undone.",
              "See that those programs keep to default_transaction_read_only, or have their commits"
                  + " wait during a switchover.",
              "{value}"),
          new ReadinessCheck(
              "other-nodes",
              WORTH_KNOWING,
              "commits wait for a standby by an order to lose nothing, and nodes were added or"
                  + " deleted since",
              facts -> outdatedList(facts).filter(_ -> !areTooFew(facts)),
              "{node} has commits wait for the nodes of an earlier day, by its"
                  + " synchronous_standby_names: {name}. A failover might be refused, since its"
                  + " loss could not be excluded.",
              "Order it again, which brings that list in line on every server: Lose nothing, on the"
                  + " cluster's page in the inventory, or ./failover add {value} --lose-nothing"
                  + " on.",
              null),
          new ReadinessCheck(
              "too-few-nodes",
              WORTH_KNOWING,
              "commits wait for a standby by an order to lose nothing, and fewer than three nodes"
                  + " are left that may lead",
              facts -> outdatedList(facts).filter(_ -> areTooFew(facts)),
              "{node} has commits wait for the nodes of an earlier day, by its"
                  + " synchronous_standby_names: {name}. A failover might be refused, since its"
                  + " loss could not be excluded, and writes stop while no standby is there.",
              "Add a node and order it again, or have commits wait no more: Give back what was there"
                  + " before, on the cluster's page in the inventory, or ./failover add {value}"
                  + " --lose-nothing off. A list that somebody set by hand stays then: ALTER SYSTEM"
                  + " RESET synchronous_standby_names on every server, the primary first.",
              null),
          new ReadinessCheck(
              "other-name",
              WORTH_KNOWING,
              "commits wait for standbys, and one streams under a name that is not among theirs",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> facts.synchronous())
                      .filter(standby -> outdatedList(facts).findAny().isEmpty())
                      .flatMap(standby ->
                          standby
                              .all(Kind.RECEIVER)
                              .filter(
                                  receiver -> !CommitWaits.mayBeWaitedFor(facts, receiver.name()))
                              .map(receiver ->
                                  Hit.on(standby, receiver.name(), standby.node().name()))),
              "{node} streams as {name}, which synchronous_standby_names does not list: no commit"
                  + " waits for it, and what it holds proves nothing.",
              "Name it there on all nodes, or put application_name={value} into its"
                  + " primary_conninfo, beside all that stands there.",
              null),
          new ReadinessCheck(
              "read-only-role",
              WORTH_KNOWING,
              "the program's own user has a read-only default",
              facts ->
                  facts.primary().stream()
                      .flatMap(server ->
                          server
                              .all(Kind.SETTING)
                              .filter(fact -> fact.name().equals("default_transaction_read_only"))
                              .filter(fact -> OF_ROLE.contains(fact.more()))
                              .map(fact -> Hit.on(server, owner(server, fact), fact.value()))),
              "On {node} the program's sessions have default_transaction_read_only = {value} by a"
                  + " setting of their own: what the server has itself is not seen by them.",
              "Take it away from the program's user, or from its database.",
              "ALTER {name} RESET default_transaction_read_only"),
          new ReadinessCheck(
              "silence-waits",
              WORTH_KNOWING,
              "commits of clients wait for no quorum of standbys, and the policy leaves a silent"
                  + " primary to an operator",
              facts ->
                  facts.lost().outcome() == Outcome.FAIL_OVER
                          && facts.primary().isPresent()
                          && facts.cluster().policy().onSilenceWithoutQuorum() == Response.ALERT
                      ? Stream.ofNullable(facts.lost().loss())
                          .flatMap(loss -> loss.whyUnstopped().stream())
                          .map(why -> Hit.everywhere(why, ""))
                      : Stream.empty(),
              "Were the primary's whole host or region to fall silent, nobody would be promoted by"
                  + " itself, since it may still serve clients: {name}.",
              "Have all commits wait for standbys that are named and answer, or set"
                  + " on_silence_without_quorum to fail_over in the policy.",
              null));

  private ProtectionChecks() {}

  /** Whose a setting is that is not the server's, as ALTER names him. */
  private static String owner(Inspection server, Fact setting) {
    String role = "ROLE " + server.first(Kind.SERVER).map(Fact::more).orElse("");
    String database = "DATABASE " + server.first(Kind.DATABASE).map(Fact::name).orElse("");
    return switch (setting.more()) {
      case "database" -> database;
      case "database user" -> role + " IN " + database;
      default -> role;
    };
  }

  /** Where this program had commits wait, and not for the nodes of today. */
  private static Stream<Hit> outdatedList(ClusterFacts facts) {
    return facts.primary().stream()
        .flatMap(primary ->
            QuorumList.nodes(primary.setting(CommitWaits.NAMES)).stream()
                .flatMap(listed -> difference(listed, today(facts, primary.node())))
                .map(what -> Hit.on(primary, what, primary.node().address().toString())));
  }

  /** Whether the nodes of today are too few for the order to be given again. */
  private static boolean areTooFew(ClusterFacts facts) {
    return facts.primary().stream()
        .anyMatch(primary -> today(facts, primary.node()).size() - 1 < QuorumList.FEWEST_STANDBYS);
  }

  /** Those that may lead, and the one that does. */
  private static Set<String> today(ClusterFacts facts, Node primary) {
    return facts.cluster().nodes().stream()
        .filter(node -> node.promotion() != Promotion.NEVER || node.equals(primary))
        .map(Node::name)
        .collect(Collectors.toSet());
  }

  private static Stream<String> difference(Set<String> listed, Set<String> today) {
    return Stream.concat(
        without(today, listed).map(name -> name + " is not in it"),
        without(listed, today).map(name -> name + " is, and may not take over"));
  }

  private static Stream<String> without(Set<String> all, Set<String> others) {
    return new TreeSet<>(all).stream().filter(name -> !others.contains(name));
  }
}
