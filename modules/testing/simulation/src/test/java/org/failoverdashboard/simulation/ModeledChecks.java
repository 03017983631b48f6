package org.failoverdashboard.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.core.readiness.OwnershipMarker;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real readiness checks on inspections of simulated servers. A defect that the model
 * lacks, such as a missing privilege, appears only in the inspection.
 */
final class ModeledChecks {
  private static final UUID INSTALLATION = new UUID(0, 1);
  private static final Dependent APPLICATION =
      new Dependent(
          DependentKind.APPLICATION, "app", "shop", "10.0.1.3", Dependent.Transport.TLS, "", "");

  /** Each applies to the given standby, or to the whole cluster. */
  static final List<BiConsumer<ModeledChecks, String>> DEFECTS =
      List.of(
          (it, _) -> it.missingPrivileges.add("promote"),
          (it, _) -> it.missingPrivileges.addAll(List.of("promote", "set-primary-conninfo")),
          (it, _) -> it.manager = new ManagerStatus(false, List.of(), null, null),
          (it, _) -> it.manager = new ManagerStatus(true, List.of(), null, null),
          (it, _) ->
              it.manager =
                  new ManagerStatus(
                      true, List.of(), null, null, FailoverManager.CLOUDNATIVEPG, null),
          (it, _) -> it.title = new OwnershipRecord(INSTALLATION, 1, true, false, false, Set.of()),
          (it, _) -> it.remember(APPLICATION, DependentStatus.LOCKED_OUT),
          (it, _) -> it.remember(Dependent.loadBalancer("10.0.3.1"), DependentStatus.LOST),
          (it, _) -> it.hosts.add(HostCheck.notRun("orders-1", "no host access is set up")),
          clientProblem(Cause.PRIMARY_UNROUTED),
          clientProblem(Cause.ADDRESS_MISROUTED),
          clientProblem(Cause.POOLER_MISROUTED),
          clientProblem(Cause.POOLER_PAUSED),
          clientProblem(Cause.DNS_NOT_UPDATED),
          clientProblem(Cause.COMMAND_PENDING),
          clientProblem(Cause.COMMAND_FAILING),
          (it, node) -> it.refusals.put(node, "28P01"),
          (it, node) -> it.refusals.put(node, "28000"),
          (it, node) -> it.rejectingClients.add(node),
          (it, node) ->
              it.facts
                  .keySet()
                  .forEach(peer ->
                      it.hosts.add(
                          new HostCheck(
                              node,
                              HostCheck.Subject.STREAMING_LOGIN,
                              peer,
                              HostCheck.Status.FAILED,
                              "no password"))),
          (it, node) -> {
            it.missingPrivileges.addAll(List.of("keep-slots", "set-primary-slot-name"));
            it.add(node, Kind.SETTING, "primary_slot_name", node, "");
          },
          (it, node) -> {
            it.add(node, Kind.CERTIFICATE, "2020-01-01", "", "expired");
            it.facts.keySet().forEach(peer -> it.add(peer, Kind.CHECKS_CERTIFICATE, "", "", ""));
          },
          fact(Kind.MANAGER, "repmgrd", "its sessions", "repmgr"),
          fact(
              Kind.HOLD,
              new OwnershipMarker(new UUID(0, 2), INSTALLATION, 2, 1, "a").text(),
              "",
              ""),
          fact(Kind.SETTING, "allow_alter_system", "off", ""),
          fact(Kind.SETTING, "max_connections", "10", ""),
          fact(Kind.SETTING, "recovery_target_name", "backup", ""),
          fact(Kind.SETTING, "fsync", "off", ""),
          fact(Kind.LOCALES, "2.36", "", ""),
          fact(Kind.UNWRITTEN_SETTING, "Permission denied", "", ""),
          fact(Kind.BROKEN_FILE, "postgresql.conf, line 7", "syntax error", ""),
          fact(Kind.COMMAND_LINE, "primary_conninfo", "", ""),
          fact(Kind.COMMAND_LINE, "default_transaction_read_only", "read-only", ""),
          fact(Kind.UNREADABLE_UPSTREAM, "a quote is not closed", "", ""),
          fact(Kind.NO_REPLICATION_ENTRY, "", "", ""),
          fact(Kind.MISSING_PROGRAM, "restore_command", "/opt/fetch", ""),
          fact(Kind.MISSING_PROGRAM, "recovery_end_command", "/opt/notify", ""),
          fact(Kind.FATAL_COMMAND, "restore_command", "", ""),
          fact(Kind.REPLAY, "relation", "", "superuser"),
          fact(Kind.FAILED_QUERY, "HBA_RULES", "out of memory", ""));

  private final Map<String, List<Fact>> facts = new LinkedHashMap<>();
  private final Map<String, String> refusals = new HashMap<>();
  private final Set<String> missingPrivileges = new HashSet<>();
  private final Set<String> rejectingClients = new HashSet<>();
  private final List<ClientProblem> clientProblems = new ArrayList<>();
  private final List<TrackedDependent> dependents = new ArrayList<>();
  private final List<HostCheck> hosts = new ArrayList<>();
  private OwnershipRecord title = OwnershipRecord.of(INSTALLATION);
  private @Nullable ManagerStatus manager;

  ModeledChecks(List<SimulatedServer> servers) {
    for (SimulatedServer server : servers) {
      String node = server.name();
      facts.put(node, new ArrayList<>());
      add(node, Kind.SERVER, server.standby() ? "standby" : "primary", "180000", "failover");
      add(
          node,
          Kind.SETTING,
          "synchronous_standby_names",
          server.settings().synchronous().setting(),
          "");
      add(node, Kind.SETTING, "synchronous_commit", "on", "");
      add(node, Kind.SETTING, "max_connections", "100", "");
      add(node, Kind.REPLAY, "", server.startup().isPaused() ? "paused" : "", "");
      server.senders().view().forEach(it -> add(node, Kind.SENDER, it.name(), it.state(), ""));
      if (server.receiver().streaming()) {
        add(node, Kind.RECEIVER, node, server.settings().upstream(), "5432");
      }
      if (!server.works()) {
        refusals.put(node, "08001");
      }
    }
    add(servers.getFirst().name(), Kind.LOCALES, "2.27", "", "");
  }

  private static BiConsumer<ModeledChecks, String> fact(
      Kind kind, String name, String value, String more) {
    return (it, node) -> it.add(node, kind, name, value, more);
  }

  private static BiConsumer<ModeledChecks, String> clientProblem(Cause cause) {
    return (it, _) -> it.clientProblems.add(new ClientProblem(cause, "proxy:6432", "a detail"));
  }

  /** The checks read the first matching fact, so a later one overrides an earlier one. */
  private void add(String node, Kind kind, String name, String value, String more) {
    Objects.requireNonNull(facts.get(node)).addFirst(new Fact(kind, name, value, more));
  }

  private void remember(Dependent dependent, DependentStatus status) {
    Instant at = Instant.EPOCH;
    var sighting =
        new TrackedDependent.Sighting(dependent, "", 1, at, at, Duration.ZERO, Duration.ZERO);
    dependents.add(new TrackedDependent(sighting, status, at, at));
  }

  Readiness evaluate(DecisionSnapshot snapshot) {
    return ReadinessTable.of(
        snapshot,
        new DeploymentFacts(true, true, true, null, null)
            .withHosts(new HostFacts(true, hosts))
            .withCluster(clientProblems, List.of(), dependents, List.of(), Set.of()),
        new OwnershipResolver(
            snapshot.cluster().nodes().stream().map(this::inspect).toList(), title, manager),
        Instant.EPOCH);
  }

  private ServerInspection inspect(Node node) {
    String sqlState = refusals.get(node.name());
    if (sqlState != null) {
      return new ServerInspection(
          node, new ServerInspection.Refusal(sqlState, "refused"), List.of(), List.of());
    }
    return new ServerInspection(
        node,
        null,
        missingPrivileges.stream().map(it -> new NodePrivilege(it, false, it, "GRANT")).toList(),
        Objects.requireNonNull(facts.get(node.name())),
        LogicalSlotState.NONE,
        null,
        new ClientAccess(
            List.of(new ClientAccess.ClientSessions(APPLICATION, Duration.ZERO, false)),
            true,
            rejectingClients.contains(node.name()) ? List.of() : null));
  }
}
