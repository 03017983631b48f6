package org.failoverdashboard.core.readiness;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.ArchivePosition;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.WalFileNames;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.readiness.ServerInspection.Refusal;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.jspecify.annotations.Nullable;

/** Builds server inspections for a {@link TestCluster}. By default they produce no findings. */
final class Answers {
  private static final String NAMES = "ANY 1 (alpha, beta, gamma)";

  final TestCluster cluster;
  private SynchronousGoal goal = SynchronousGoal.NONE;
  private TimingProfile profile = TimingProfile.BALANCED;
  private final Map<String, List<Fact>> facts = new LinkedHashMap<>();
  private final Map<String, Refusal> refusals = new LinkedHashMap<>();
  private final Map<String, LogicalSlotState> logicalSlots = new LinkedHashMap<>();
  private List<RejoinFailure> rejoinFailures = List.of();
  private boolean preservesLogicalSlots = true;
  private final Set<String> missing = new TreeSet<>();
  static final UUID OURS = new UUID(0, 1);
  static final UUID THEIRS = new UUID(0, 2);

  private OwnershipRecord ownershipRecord = OwnershipRecord.of(OURS);
  private @Nullable ManagerStatus patroni;
  private DeploymentFacts deploymentFacts = new DeploymentFacts(true, true, null);

  Answers(TestCluster cluster) {
    this.cluster = cluster;
    for (String name : List.of("alpha", "beta", "gamma")) {
      boolean leads = name.equals("alpha");
      facts.put(name, new ArrayList<>());
      says(name, Kind.SERVER, leads ? "primary" : "standby", "170000", "failover");
      set(name, "synchronous_standby_names", NAMES);
      set(name, "synchronous_commit", "on");
      set(name, "allow_alter_system", "on");
      set(name, "max_connections", "100");
      set(name, "data_checksums", "on");
      set(name, "wal_log_hints", "off");
      if (!leads) {
        says(name, Kind.RECEIVER, name, "alpha", "5432");
        says("alpha", Kind.SENDER, name, "streaming", "");
        says(name, Kind.REPLAY, "RecoveryWalStream", "", "");
      }
    }
  }

  Answers says(String node, Kind kind, String name, String value, String more) {
    facts(node).add(new Fact(kind, name, value, more));
    return this;
  }

  Answers silent(String node, Kind kind) {
    facts(node).removeIf(fact -> fact.kind() == kind);
    return this;
  }

  Answers set(String node, String name, String value) {
    return set(node, name, value, "configuration file");
  }

  Answers set(String node, String name, String value, String source) {
    facts(node).removeIf(fact -> fact.kind() == Kind.SETTING && fact.name().equals(name));
    return says(node, Kind.SETTING, name, value, source);
  }

  private List<Fact> facts(String node) {
    return Objects.requireNonNull(facts.get(node), node);
  }

  Answers logicalSlots(String node, LogicalSlotState state) {
    logicalSlots.put(node, state);
    return this;
  }

  Answers ignoringLogicalSlots() {
    preservesLogicalSlots = false;
    return this;
  }

  Answers refuses(String node, String sqlState) {
    refusals.put(node, new Refusal(sqlState, "says no"));
    return this;
  }

  Answers lacks(String... rights) {
    missing.addAll(List.of(rights));
    return this;
  }

  Answers clientProblem(Cause cause) {
    deploymentFacts =
        deploymentFacts.withClientProblems(
            List.of(new ClientProblem(cause, "pool:6432", "a detail")));
    return this;
  }

  Answers hostCheck(String node, HostCheck.Subject subject, String peer, HostCheck.Status status) {
    deploymentFacts =
        deploymentFacts.withHosts(
            new HostFacts(true, List.of(new HostCheck(node, subject, peer, status, "a detail"))));
    return this;
  }

  Answers archiveGap(BackfillMethod method) {
    ArchivePosition start = new ArchivePosition("beta", "1", 1, 5, false);
    deploymentFacts =
        deploymentFacts.withArchiveGaps(
            List.of(new ArchiveGap(start, 8, new WalFileNames(16 << 20), 5, method)));
    return this;
  }

  Answers hostFails(HostCheck.Subject subject, String peer) {
    return hostCheck("beta", subject, peer, HostCheck.Status.FAILED);
  }

  Answers rejoinFails(String node) {
    rejoinFailures = List.of(new RejoinFailure(cluster.node(node).id(), "no route to host", false));
    return this;
  }

  Answers withoutRejoinCommand() {
    deploymentFacts = new DeploymentFacts(false, false, null);
    return this;
  }

  Answers rejoiningWithoutNames() {
    deploymentFacts = new DeploymentFacts(true, false, null);
    return this;
  }

  Answers controlledFrom(String region) {
    deploymentFacts = new DeploymentFacts(true, true, region);
    return this;
  }

  Answers goal(SynchronousGoal chosen) {
    goal = chosen;
    return this;
  }

  Answers profile(TimingProfile chosen) {
    profile = chosen;
    return this;
  }

  DecisionSnapshot snapshot() {
    DecisionSnapshot base = cluster.snapshot();
    Cluster declared = base.observations().cluster();
    return new DecisionSnapshot(
        base.observations()
            .withRejoinFailures(rejoinFailures)
            .with(
                declared.with(
                    profile
                        .applyTo(declared.policy())
                        .with(PolicyField.SYNCHRONOUS_GOAL, goal)
                        .with(PolicyField.PRESERVE_LOGICAL_SLOTS, preservesLogicalSlots))),
        base.diagnosis(),
        base.votes(),
        base.circumstances(),
        base.nowNanos());
  }

  Readiness readiness() {
    return ReadinessTable.of(snapshot(), deploymentFacts, acts(), Instant.EPOCH);
  }

  OwnershipResolver acts() {
    return new OwnershipResolver(
        facts.keySet().stream()
            .filter(name -> cluster.cluster().node(name).isPresent())
            .map(this::inspection)
            .toList(),
        ownershipRecord,
        patroni);
  }

  /** The cluster's Patroni takes orders, and says that. */
  Answers patroni(ManagerStatus said) {
    patroni = said;
    return this;
  }

  Answers entitled(OwnershipRecord other) {
    ownershipRecord = other;
    return this;
  }

  private OwnershipMarker hold(UUID installation, int taken, long term) {
    return new OwnershipMarker(installation, cluster.cluster().id().value(), taken, term, "one");
  }

  Answers holds(String node, UUID installation, int taken, long term) {
    return says(node, Kind.HOLD, hold(installation, taken, term).text(), "", "");
  }

  private ServerInspection inspection(String name) {
    @Nullable Refusal refusal = refusals.get(name);
    return refusal == null
        ? new ServerInspection(
            cluster.node(name),
            null,
            rights(),
            facts(name),
            logicalSlots.getOrDefault(name, LogicalSlotState.NONE))
        : new ServerInspection(cluster.node(name), refusal, List.of(), List.of());
  }

  private List<NodePrivilege> rights() {
    return List.of(
            "promote",
            "reload",
            "set-primary-conninfo",
            "set-primary-slot-name",
            "end-sessions",
            "keep-slots",
            "watch",
            "read-settings",
            "read-histories",
            "end-sessions-of-superusers")
        .stream()
        .map(right ->
            new NodePrivilege(right, !missing.contains(right), "to " + right, "GRANT " + right))
        .toList();
  }

  /** Each finding as its check and its node. */
  List<String> found() {
    return readiness().findings().stream().map(Answers::words).toList();
  }

  /** What that check found. */
  List<Finding> found(String check) {
    return readiness().findings().stream().filter(it -> it.check().equals(check)).toList();
  }

  private static String words(Finding finding) {
    return finding.check() + (finding.node() == null ? "" : " " + finding.node());
  }
}
