package org.failoverdashboard.core.readiness;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.SettingScope;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.ArchivePosition;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.WalFileNames;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.dependents.HbaEntry;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.readiness.ServerInspection.Refusal;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.jspecify.annotations.Nullable;

/** Builds server inspections for a {@link TestCluster}. By default they produce no findings. */
final class Answers {
  private static final String STANDBY_NAMES = "ANY 1 (alpha, beta, gamma)";

  final TestCluster cluster;
  private SynchronousGoal goal = SynchronousGoal.NONE;
  private TimingProfile profile = TimingProfile.BALANCED;
  private final Map<String, List<Fact>> facts = new LinkedHashMap<>();
  private final Map<String, Refusal> refusals = new LinkedHashMap<>();
  private final Map<String, LogicalSlotState> logicalSlots = new LinkedHashMap<>();
  private final Map<String, List<ClientAccess.ClientSessions>> sessions = new HashMap<>();
  private final Map<String, List<HbaEntry>> hbaEntries = new HashMap<>();
  private List<RejoinFailure> rejoinFailures = List.of();
  private boolean preservesLogicalSlots = true;
  private final Set<String> missingPrivileges = new TreeSet<>();
  static final UUID OWN_INSTALLATION = new UUID(0, 1);
  static final UUID OTHER_INSTALLATION = new UUID(0, 2);

  private OwnershipRecord ownershipRecord = OwnershipRecord.of(OWN_INSTALLATION);
  private @Nullable ManagerStatus managerStatus;
  private DeploymentFacts deploymentFacts = new DeploymentFacts(true, true, true, null, null);
  private InstallationLayout layout = InstallationLayout.UNKNOWN;
  private List<PeerView> peerViews = List.of();
  private List<ClientProblem> clientProblems = List.of();
  private List<ArchiveGap> archiveGaps = List.of();
  private List<TrackedDependent> dependents = List.of();
  private List<ReplayBacklog> backlogs = List.of();
  private Set<Safeguard> safeguards = Set.of();

  Answers(TestCluster cluster) {
    this.cluster = cluster;
    for (String name : List.of("alpha", "beta", "gamma")) {
      boolean isPrimary = name.equals("alpha");
      facts.put(name, new ArrayList<>());
      addFact(name, Kind.SERVER, isPrimary ? "primary" : "standby", "170000", "failover");
      set(name, "synchronous_standby_names", STANDBY_NAMES);
      set(name, "synchronous_commit", "on");
      set(name, "allow_alter_system", "on");
      set(name, "max_connections", "100");
      set(name, "data_checksums", "on");
      set(name, "wal_log_hints", "off");
      if (!isPrimary) {
        addFact(name, Kind.RECEIVER, name, "alpha", "5432");
        addFact("alpha", Kind.SENDER, name, "streaming", "");
        addFact(name, Kind.REPLAY, "RecoveryWalStream", "", "");
      }
    }
  }

  Answers addFact(String node, Kind kind, String name, String value, String detail) {
    facts(node).add(new Fact(kind, name, value, detail));
    return this;
  }

  Answers removeFacts(String node, Kind kind) {
    facts(node).removeIf(fact -> fact.kind() == kind);
    return this;
  }

  Answers set(String node, String name, String value) {
    return set(node, name, value, "configuration file");
  }

  Answers set(String node, String name, String value, String source) {
    facts(node).removeIf(fact -> fact.kind() == Kind.SETTING && fact.name().equals(name));
    return addFact(node, Kind.SETTING, name, value, source);
  }

  private List<Fact> facts(String node) {
    return Objects.requireNonNull(facts.get(node), node);
  }

  Answers logicalSlots(String node, LogicalSlotState state) {
    logicalSlots.put(node, state);
    return this;
  }

  Answers connected(Dependent... clients) {
    Stream.of(clients)
        .forEach(
            it -> connected("alpha", new ClientAccess.ClientSessions(it, Duration.ZERO, false)));
    return this;
  }

  Answers connected(String node, ClientAccess.ClientSessions client) {
    sessions.computeIfAbsent(node, _ -> new ArrayList<>()).add(client);
    return this;
  }

  Answers hba(String node, String lines) {
    hbaEntries.put(node, TestClients.hba(lines));
    return this;
  }

  Answers remembers(Dependent dependent, TrackedDependent.DependentStatus status) {
    var sighting = TestClients.sighting(dependent, Instant.EPOCH);
    dependents = List.of(new TrackedDependent(sighting, status, Instant.EPOCH, Instant.EPOCH));
    return this;
  }

  Answers ignoringLogicalSlots() {
    preservesLogicalSlots = false;
    return this;
  }

  Answers refusesConnection(String node, String sqlState) {
    refusals.put(node, new Refusal(sqlState, "says no"));
    return this;
  }

  Answers lacksPrivileges(String... privileges) {
    missingPrivileges.addAll(List.of(privileges));
    return this;
  }

  Answers clientProblem(Cause cause) {
    clientProblems = List.of(new ClientProblem(cause, "pool:6432", "a detail"));
    return this;
  }

  Answers hostCheck(String node, HostCheck.Subject subject, String peer, HostCheck.Status status) {
    List<HostCheck> checks =
        List.of(
            new HostCheck(node, subject, peer, status, "a detail"),
            passedLogin("beta", "gamma"),
            passedLogin("gamma", "beta"));
    deploymentFacts = deploymentFacts.withHosts(new HostFacts(true, checks));
    return this;
  }

  static HostCheck passedLogin(String standby, String source) {
    return new HostCheck(
        standby, HostCheck.Subject.STREAMING_LOGIN, source, HostCheck.Status.PASSED, "");
  }

  Answers withoutHostAccess(HostCheck... testedLogins) {
    List<HostCheck> checks = new ArrayList<>(List.of(testedLogins));
    facts.keySet().forEach(node -> checks.add(HostCheck.notRun(node, "no host access is set up")));
    deploymentFacts = deploymentFacts.withHosts(new HostFacts(false, checks));
    return this;
  }

  Answers archiveGap(BackfillMethod method) {
    ArchivePosition start = new ArchivePosition("beta", "1", 1, 5, false);
    archiveGaps = List.of(new ArchiveGap(start, 8, new WalFileNames(16 << 20), 5, method));
    return this;
  }

  Answers replayBacklog(String node, @Nullable Duration delay) {
    backlogs = List.of(new ReplayBacklog(cluster.node(node).id(), 378L << 20, delay));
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
    deploymentFacts = new DeploymentFacts(false, false, false, null, null);
    return this;
  }

  Answers rejoiningWithoutNames() {
    deploymentFacts = new DeploymentFacts(true, false, true, null, null);
    return this;
  }

  Answers controlRegion(String region) {
    deploymentFacts = new DeploymentFacts(true, true, true, region, null);
    return this;
  }

  Answers layout(InstallationLayout layout) {
    this.layout = layout;
    return this;
  }

  Answers goal(SynchronousGoal newGoal) {
    goal = newGoal;
    return this;
  }

  Answers profile(TimingProfile newProfile) {
    profile = newProfile;
    return this;
  }

  DecisionSnapshot snapshot() {
    DecisionSnapshot baseSnapshot = cluster.snapshot();
    Cluster baseCluster = baseSnapshot.observations().cluster();
    return new DecisionSnapshot(
        baseSnapshot
            .observations()
            .withRejoinFailures(rejoinFailures)
            .with(
                baseCluster.with(
                    profile
                        .applyTo(baseCluster.policy())
                        .with(PolicyField.SYNCHRONOUS_GOAL, goal)
                        .with(PolicyField.PRESERVE_LOGICAL_SLOTS, preservesLogicalSlots))),
        baseSnapshot.diagnosis(),
        baseSnapshot.votes(),
        baseSnapshot.circumstances(),
        baseSnapshot.nowNanos());
  }

  Readiness readiness() {
    DeploymentFacts deployment =
        deploymentFacts
            .withInstances(layout, peerViews)
            .withCluster(clientProblems, archiveGaps, dependents, backlogs, safeguards);
    return ReadinessTable.of(snapshot(), deployment, ownership(), Instant.EPOCH);
  }

  OwnershipResolver ownership() {
    return new OwnershipResolver(
        facts.keySet().stream()
            .filter(name -> cluster.cluster().node(name).isPresent())
            .map(this::inspection)
            .toList(),
        ownershipRecord,
        managerStatus);
  }

  /** The cluster's Patroni takes orders, and says that. */
  Answers managerStatus(ManagerStatus status) {
    managerStatus = status;
    return this;
  }

  Answers withOwnershipRecord(OwnershipRecord other) {
    ownershipRecord = other;
    return this;
  }

  private OwnershipMarker marker(UUID installationId, int takeovers, long term) {
    return new OwnershipMarker(
        installationId, cluster.cluster().id().value(), takeovers, term, "one");
  }

  Answers withMarker(String node, UUID installationId, int takeovers, long term) {
    return addFact(node, Kind.HOLD, marker(installationId, takeovers, term).text(), "", "");
  }

  private ServerInspection inspection(String name) {
    @Nullable Refusal refusal = refusals.get(name);
    return refusal == null
        ? new ServerInspection(
            cluster.node(name),
            null,
            privileges(),
            facts(name),
            logicalSlots.getOrDefault(name, LogicalSlotState.NONE),
            configuration(name),
            new ClientAccess(
                sessions.getOrDefault(name, List.of()),
                !missingPrivileges.contains("watch"),
                hbaEntries.get(name)))
        : new ServerInspection(
            cluster.node(name),
            refusal,
            List.of(),
            facts(name).stream().filter(it -> it.kind() == Kind.LOCALES).toList());
  }

  private ServerConfiguration configuration(String node) {
    Map<String, SettingValue> settings = new HashMap<>();
    for (Fact fact : facts(node)) {
      if (fact.kind() == Kind.SETTING && SettingScope.of(fact.name()) == SettingScope.CLUSTER) {
        settings.put(
            fact.name(),
            new SettingValue(fact.value(), fact.name().startsWith("max_") ? "0" : "", false));
      }
    }
    return new ServerConfiguration(settings, Set.of(), true);
  }

  Answers expects(Safeguard safeguard) {
    safeguards = Set.of(safeguard);
    return this;
  }

  private List<NodePrivilege> privileges() {
    return List.of(
            "promote",
            "reload",
            "set-log-min-messages",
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
            new NodePrivilege(
                right, !missingPrivileges.contains(right), "to " + right, "GRANT " + right))
        .toList();
  }

  /** Each finding as its check and its node. */
  List<String> findings() {
    return readiness().findings().stream().map(Answers::describe).toList();
  }

  /** What that check found. */
  List<Finding> findings(String checkId) {
    return readiness().findings().stream().filter(it -> it.check().equals(checkId)).toList();
  }

  private static String describe(Finding finding) {
    return finding.check() + (finding.node() == null ? "" : " " + finding.node());
  }

  Answers rejectingAnotherInstance(String node) {
    var failure = new PeerView.Unusable(node, FailureKind.AUTHENTICATION, Instant.EPOCH);
    ClusterId id = cluster.cluster().id();
    peerViews =
        List.of(
            new PeerView(
                "other",
                id,
                "orders",
                1,
                Diagnosis.Kind.HEALTHY,
                "",
                List.of(failure),
                Duration.ZERO));
    return this;
  }
}
