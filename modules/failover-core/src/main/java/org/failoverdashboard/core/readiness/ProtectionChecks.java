package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.QuorumStandbyNames;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.TimingProfile;

/** Advisory checks for gaps in availability and commit durability. They block nothing. */
final class ProtectionChecks {
  /** Where a setting comes from that is this user's or this database's, not the server's. */
  private static final Set<String> ROLE_SETTING_SOURCES =
      Set.of("user", "database", "database user");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("control-database-beside", WORTH_KNOWING)
              .detect(context ->
                  context.snapshot().primary().stream()
                      .map(primary -> primary.node().region())
                      .filter(region -> region.equals(context.deployment().controlRegion()))
                      .filter(region -> !leavesOnlyOnApproval(context.cluster(), region))
                      .map(region ->
                          Hit.clusterWide(region, suggestControlRegion(context.deployment()))))
              .texts(
                  "the control database's primary is in the region of the cluster's primary",
                  "If region {name} fails, this cluster's failover waits until the control database has a new primary. That adds a few seconds in a group, and about 25 s with Patroni. If the control database has no standby elsewhere, no automatic failover can start.{value}",
                  "Run the control database's primary in a region with fewer primaries, and give it two synchronous standbys elsewhere; see docs/concepts/high-availability.md. Without them, promote a standby manually if the region fails. Clients are routed to it."),
          check("instance-not-admitted", WORTH_KNOWING)
              .detect(ProtectionChecks::findUnadmittedInstances)
              .texts(
                  "another instance cannot log in to a server that responds to this one",
                  "For the instance {name}, {node} {value}. That instance could not fail this cluster over.",
                  "Run failover setup {address} again, with the addresses of all instances in --dashboard-addresses. Otherwise admit the instance in pg_hba.conf and in the firewall."),
          check("fastest-profile", WORTH_KNOWING)
              .given(context ->
                  context.managesStandbys()
                      && context.cluster().policy().profile() == TimingProfile.FASTEST
                      && context.cluster().policy().automaticFailover())
              .texts(
                  "automatic failover uses the fastest timing profile",
                  "With the fastest timing profile, a restart of the primary or a short network outage can trigger a failover.",
                  "Set profile to balanced in the policy. It waits for the primary to return, and still fails over at once after a crash if no data can be lost.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("away-from-home", WORTH_KNOWING)
              .given(context -> !context.cluster().policy().home().equals("never"))
              .onStandbys((context, it) ->
                  it.hitIf(
                      context.cluster().failbackCandidates().contains(it.node()),
                      it.node().region()))
              .texts(
                  "failback is enabled, and a standby is in a more preferred region than the primary",
                  "The primary is outside the preferred region {name}, where {node} runs.",
                  "Switch over to {node} when convenient. If the policy has a failback window, this happens automatically.")
              .fixedBy(Fix.SWITCH_OVER),
          check("witness-by-cascade", WORTH_KNOWING)
              .detect(context ->
                  context.onlyWitness().stream().map(witness -> Hit.onServer(witness, "", "")))
              .texts(
                  "one standby streams from the primary, and all others cascade from it",
                  "{node} is the only standby that can confirm a primary failure: if both fail together, a manual failover is required.",
                  "Point a cascading standby directly at the primary, preferably one in another region."),
          check("less-protected-after", WORTH_KNOWING)
              .onPrimary(SynchronousCommitFindings::findWeakerProtection)
              .texts(
                  "the commits of a standby would wait for fewer standbys than the primary's, or fewer could confirm them",
                  "If {node} is promoted, commits will be less protected: {name}.",
                  "Use the same setting on all nodes and list every node in it. A server never waits for itself.")
              .sql("{value}" + RELOAD_SQL)
              .traits(Trait.REDUCES_SERVICE, Trait.RESOLVED_BY_DURABILITY),
          check("waits-no-more", WORTH_KNOWING)
              .onPrimary(SynchronousCommitFindings::findSuspendedSynchronousCommit)
              .texts(
                  "the primary is asynchronous, although a standby has a synchronous setting that enough streaming standbys satisfy",
                  "{node} commits asynchronously, although {name} is configured for synchronous replication: recent commits can be lost if {node} fails.",
                  "If synchronous replication was suspended (commit-alone), enable it again. Enough standbys are streaming.")
              .sql("ALTER SYSTEM SET synchronous_standby_names = '{value}'" + RELOAD_SQL),
          check("does-not-wait", WORTH_KNOWING)
              .given(it -> it.isSynchronous() && !it.hasGate())
              .onPrimary(SynchronousCommitFindings::findExemptions)
              .texts(
                  "commits wait for standbys, but not those of a role, a database or a subscription",
                  "Commits of {name} on {node} do not wait for a standby to flush them, so a failover may lose them.",
                  "If this is not intended, enable synchronous_commit for them.")
              .sql("{value}"),
          check("may-insist", WORTH_KNOWING)
              .onPrimary((_, it) -> it.hits(Kind.LOOSE_ROLE))
              .texts(
                  "a role or database turns synchronous commit off",
                  "A session with the settings of {name} can switch to read-write and keep writing on a fenced {node}, which makes a switchover roll back.",
                  "Make sure these applications do not override default_transaction_read_only, or enable synchronous_commit for them during a switchover.")
              .sql("{value}"),
          check("other-nodes", WORTH_KNOWING)
              .detect(context ->
                  findOutdatedStandbyList(context).filter(_ -> !hasTooFewStandbys(context)))
              .texts(
                  "nodes were added or deleted after synchronous replication was enabled with lose-nothing",
                  "{node} has an outdated synchronous_standby_names: {name}. A failover may be refused because data loss cannot be ruled out.",
                  "Update every server under Synchronous replication on the cluster's inventory page, or with ./failover add {value} --lose-nothing on.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("too-few-nodes", WORTH_KNOWING)
              .detect(context ->
                  findOutdatedStandbyList(context).filter(_ -> hasTooFewStandbys(context)))
              .texts(
                  "fewer than three promotable nodes remain after synchronous replication was enabled with lose-nothing",
                  "{node} has an outdated synchronous_standby_names: {name}. A failover may be refused because data loss cannot be ruled out, and writes block while no standby is available.",
                  "Under Synchronous replication on the cluster's inventory page, choose what happens without a standby (on_no_standby). Or restore the previous settings there, or with ./failover add {value} --lose-nothing off. To clear a manually set list, run ALTER SYSTEM RESET synchronous_standby_names on every server, primary first.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("other-name", WORTH_KNOWING)
              .needs(Input.SESSIONS)
              .given(it -> it.isSynchronous() && findOutdatedStandbyList(it).findAny().isEmpty())
              .onStandbys((context, standby) ->
                  standby
                      .all(Kind.RECEIVER)
                      .filter(it -> !SynchronousCommitFindings.mayBeSynchronous(context, it.name()))
                      .map(it -> Hit.onServer(standby, it.name(), standby.node().name())))
              .texts(
                  "replication is synchronous, and a standby's application_name is not listed",
                  "{node} streams as {name}, which synchronous_standby_names does not list, so it may lack acknowledged commits.",
                  "Add that name to the setting on all nodes, or add application_name={value} to its primary_conninfo.")
              .traits(Trait.RESOLVED_BY_DURABILITY),
          check("read-only-role", WORTH_KNOWING)
              .onPrimary((_, server) ->
                  server
                      .all(Kind.SETTING)
                      .filter(fact -> fact.name().equals("default_transaction_read_only"))
                      .filter(fact -> ROLE_SETTING_SOURCES.contains(fact.more()))
                      .map(fact -> Hit.onServer(server, settingOwner(server, fact), fact.value())))
              .texts(
                  "the Failover Dashboard role or its database sets default_transaction_read_only",
                  "On {node}, a role or database setting gives monitoring sessions default_transaction_read_only = {value}, which hides the server-wide value.",
                  "Remove the setting from the Failover Dashboard role or its database.")
              .sql("ALTER {name} RESET default_transaction_read_only"),
          check("silence-waits", WORTH_KNOWING)
              .given(context ->
                  context.lost().outcome() == DecisionOutcome.FAIL_OVER
                      && context.primary().isPresent()
                      && !context.snapshot().circumstances().hookStatus().hasFence()
                      && context.cluster().policy().onSilenceWithoutQuorum()
                          == FailureResponse.ALERT)
              .inCluster(context ->
                  Stream.ofNullable(context.lost().loss())
                      .flatMap(it -> it.splitBrainRisk().stream()))
              .texts(
                  "no synchronous quorum or fence command can fence the primary, and the policy only alerts when it is unresponsive",
                  "An unresponsive primary would not be failed over automatically, because it may still be serving clients: {name}.",
                  "Use synchronous replication with named, reachable standbys for all commits, set FAILOVER_FENCE_COMMAND, or set on_silence_without_quorum to fail_over in the policy.")
              .fixedBy(Fix.EDIT_CLUSTER));

  private ProtectionChecks() {}

  /** Returns the role or database that owns the setting, in ALTER syntax. */
  private static String settingOwner(ServerInspection server, Fact setting) {
    String roleClause = "ROLE " + server.firstFact(Kind.SERVER).map(Fact::more).orElse("");
    String database = "DATABASE " + server.firstFact(Kind.DATABASE).map(Fact::name).orElse("");
    return switch (setting.more()) {
      case "database" -> database;
      case "database user" -> roleClause + " IN " + database;
      default -> roleClause;
    };
  }

  /** Finds a generated synchronous standby list that no longer matches the nodes. */
  private static Stream<Hit> findOutdatedStandbyList(ReadinessContext context) {
    return context.primary().stream()
        .flatMap(primary ->
            QuorumStandbyNames.nodes(
                    primary.setting(SynchronousCommitFindings.STANDBY_NAMES_SETTING))
                .stream()
                .flatMap(listedNames ->
                    describeDifferences(listedNames, currentNodeNames(context, primary.node())))
                .map(description ->
                    Hit.onServer(primary, description, primary.node().address().toString())));
  }

  /** Returns whether too few nodes remain to enable synchronous replication again. */
  private static boolean hasTooFewStandbys(ReadinessContext context) {
    return context.primary().stream()
        .anyMatch(primary ->
            currentNodeNames(context, primary.node()).size() - 1 < QuorumStandbyNames.MIN_STANDBYS);
  }

  /** Returns the primary and the promotable nodes. */
  private static Set<String> currentNodeNames(ReadinessContext context, Node primary) {
    return context.cluster().nodes().stream()
        .filter(node -> node.promotion() != Promotion.NEVER || node.equals(primary))
        .map(Node::name)
        .collect(Collectors.toSet());
  }

  private static Stream<String> describeDifferences(
      Set<String> listedNames, Set<String> currentNames) {
    return Stream.concat(
        subtractNames(currentNames, listedNames).map(name -> name + " is not listed"),
        subtractNames(listedNames, currentNames)
            .map(name -> name + " is listed but cannot be promoted"));
  }

  private static Stream<String> subtractNames(Set<String> names, Set<String> excludedNames) {
    return new TreeSet<>(names).stream().filter(name -> !excludedNames.contains(name));
  }

  private static String suggestControlRegion(DeploymentFacts deployment) {
    String betterRegion = deployment.betterControlRegion();
    return betterRegion == null
        ? ""
        : " Region " + betterRegion + " has fewer primaries and is a better place for it.";
  }

  private static Stream<Hit> findUnadmittedInstances(ReadinessContext context) {
    return context.deployment().peerViews().stream()
        .filter(peer -> peer.cluster().equals(context.cluster().id()))
        .flatMap(peer ->
            peer.unusable().stream()
                .flatMap(failure ->
                    context
                        .respondingServers()
                        .filter(server -> server.node().name().equals(failure.node()))
                        .map(server ->
                            Hit.onServer(server, peer.instance(), failure.kind().description()))));
  }

  /** The loss of the region then starts no failover that the control database could delay. */
  private static boolean leavesOnlyOnApproval(Cluster cluster, String region) {
    return cluster.distinguishesSites()
        && cluster.nodes().stream()
            .filter(it -> !it.region().equals(region) && it.promotion() != Promotion.NEVER)
            .allMatch(cluster::needsApproval);
  }
}
