package org.failoverdashboard.regions.internal.servers;

import static java.util.Objects.requireNonNullElse;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.MutedReload;
import org.failoverdashboard.common.postgres.QuorumStandbyNames;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.postgres.SynchronousChoice;
import org.failoverdashboard.regions.api.postgres.SynchronousReplicationService;
import org.failoverdashboard.regions.domain.SynchronousReplicationPlan;
import org.failoverdashboard.regions.domain.SynchronousReplicationPlan.Server;
import org.failoverdashboard.regions.internal.servers.ReplacedSettings.Before;
import org.jspecify.annotations.Nullable;

/** Configures synchronous replication with ALTER SYSTEM over dedicated connections. */
@ApplicationScoped
public class JdbcSynchronousReplicationService implements SynchronousReplicationService {
  private static final String STANDBY_NAMES_SETTING = "synchronous_standby_names";
  private static final String COMMIT_SETTING = "synchronous_commit";

  /**
   * The {@link #COMMIT_SETTING} level that replaces one that does not wait for a standby's flush.
   */
  private static final String COMMIT_ON = "on";

  private static final String CONNINFO_SETTING = "primary_conninfo";

  /** How long a standby may take to reconnect after its application name changes. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final String STREAMING_COUNT_SQL =
      """
      select count(distinct application_name) from pg_stat_replication
       where state = 'streaming' and application_name = any (?)
      """;

  @Resource(lookup = "jdbc/control", shareable = false)
  DataSource controlDatabase;

  @Inject Inventory inventory;
  @Inject InventoryEditor editor;
  @Inject Event<DomainEvent> events;
  @Inject IdGenerator idGenerator;
  @Inject Time time;
  private final ServerConnector connector = new ServerConnector();

  @Override
  public String enable(String name, SynchronousChoice choice, Actor actor)
      throws InterruptedException {
    Cluster cluster = inventory.requireCluster(name);
    choice.requireComplete(cluster);
    Cluster desiredCluster = choice.applyTo(cluster);
    List<Server> servers = new ArrayList<>();
    ReplacedSettings settingsStore = new ReplacedSettings(controlDatabase);
    boolean alreadyEnabled = settingsStore.find(cluster.id()).isPresent();
    Map<String, Map<String, @Nullable String>> replacedValues = new HashMap<>();
    for (Node node : cluster.nodes()) {
      servers.add(
          runOnNode(
              node,
              server -> {
                replacedValues.put(node.name(), settingsToSave(server, alreadyEnabled));
                return inspectServer(node, server);
              }));
    }
    boolean managesStandbys = cluster.policy().managesSynchronousStandbys();
    SynchronousReplicationPlan plan =
        SynchronousReplicationPlan.of(servers, managesStandbys || choice.onNoStandby() != null);
    Node primary = cluster.node(plan.primary()).orElseThrow();
    String standbyNames = ManagedStandbyNames.of(desiredCluster.eligibleStandbys(primary));
    if (servers.stream().allMatch(server -> server.names().isBlank())) {
      settingsStore.delete(cluster.id());
    }
    settingsStore.save(
        cluster.id(), new Before(cluster.policy().estimatedLossLimit(), replacedValues));
    recordEvent(
        cluster,
        "cluster.waits_for_standbys",
        actor,
        "requested synchronous replication on every server.",
        Map.of(STANDBY_NAMES_SETTING, standbyNames, "renamed", plan.renamed()));
    for (String standby : plan.renamed()) {
      Node node = cluster.node(standby).orElseThrow();
      runOnNode(
          node,
          server -> {
            String primaryConninfo = SystemSettings.effectiveValue(server, CONNINFO_SETTING);
            ConnectionString renamed = withApplicationName(primaryConninfo, standby);
            if (!renamed.hasPassword()) {
              AlterSystem.writeAndReload(server, CONNINFO_SETTING, renamed.format());
            } else if (!MutedReload.setPrimaryConninfo(server, renamed.format())) {
              throw new InventoryConflictException(
                  "",
                  "Changing the application name of %s would write its replication password to the server log. Fix the readiness finding about that password, and try again."
                      .formatted(standby));
            }
            return standby;
          });
    }
    awaitStandbys(
        primary,
        cluster.promotableExcept(primary).stream().map(Node::name).toList(),
        plan.streaming());
    awaitStandbys(primary, desiredCluster.eligibleStandbys(primary), 1);
    requireAccepted(name, desiredCluster.policy(), actor);
    for (Node node : cluster.nodes()) {
      if (!node.equals(primary)) {
        enableOnNode(node, plan, desiredCluster);
      }
    }
    enableOnNode(primary, plan, desiredCluster);
    changePolicy(name, now -> choice.applyTo(now).policy(), actor);
    return standbyNames;
  }

  private static Server inspectServer(Node node, Connection server) throws SQLException {
    if (SystemSettings.hasWeakCommitOnCommandLine(server)) {
      throw new InventoryConflictException(
          "",
          node.name()
              + " sets synchronous_commit on its command line, which overrides ALTER"
              + " SYSTEM. Commits would not wait for a standby to flush them. Remove that"
              + " option and restart "
              + node.name()
              + ".");
    }
    return new Server(
        node.name(),
        DiscoveryQueries.readFacts(server),
        SystemSettings.effectiveValue(server, STANDBY_NAMES_SETTING),
        node.promotion() != Promotion.NEVER);
  }

  /**
   * Returns the settings to save for a later revert, excluding a list that Failover Dashboard set.
   * The format alone is not proof, because readiness recommends the same one to users.
   *
   * @param enabledBefore whether Failover Dashboard has already enabled synchronous replication
   */
  private static Map<String, @Nullable String> settingsToSave(
      Connection server, boolean enabledBefore) throws SQLException {
    Map<String, @Nullable String> replacedValues = new HashMap<>();
    String names = SystemSettings.alterSystemValue(server, STANDBY_NAMES_SETTING);
    replacedValues.put(
        STANDBY_NAMES_SETTING,
        names != null
                && (enabledBefore ? isGeneratedList(names) : ManagedStandbyNames.isManaged(names))
            ? null
            : names);
    if (SystemSettings.hasWeakCommitInFiles(server)) {
      replacedValues.put(COMMIT_SETTING, SystemSettings.alterSystemValue(server, COMMIT_SETTING));
    }
    return replacedValues;
  }

  private static boolean isGeneratedList(String names) {
    return QuorumStandbyNames.nodes(names).isPresent() || ManagedStandbyNames.isManaged(names);
  }

  /** Records the request and its user before any server is changed. */
  private void recordEvent(
      Cluster cluster, String type, Actor actor, String description, Map<String, Object> payload) {
    events.fire(
        new DomainEvent(
            idGenerator.next(),
            DomainEvent.clusterStream(cluster.name()),
            type,
            time.now(),
            actor,
            null,
            actor.name() + " " + description,
            payload));
  }

  private static ConnectionString withApplicationName(String upstream, String standby) {
    try {
      return ConnectionString.parse(upstream).withApplicationName(standby);
    } catch (IllegalArgumentException malformed) {
      throw new InventoryConflictException(
          "",
          "The primary_conninfo of " + standby + " cannot be changed: " + malformed.getMessage());
    }
  }

  /** All writes would block if the primary waited for names that no standby uses. */
  private void awaitStandbys(Node primary, List<String> standbys, int requiredCount)
      throws InterruptedException {
    String[] names = standbys.toArray(String[]::new);
    long deadlineNanos = time.nanoTime() + RECONNECT_TIMEOUT.toNanos();
    int streamingCount = runOnNode(primary, server -> countStreaming(server, names));
    while (streamingCount < requiredCount) {
      if (time.nanoTime() > deadlineNanos) {
        throw new InventoryConflictException(
            "",
            "Synchronous replication needs %d of the standbys %s, but only %d stream from %s under their node names. It was not enabled. Check the logs of the other standbys and try again."
                .formatted(
                    requiredCount, String.join(", ", standbys), streamingCount, primary.name()));
      }
      time.sleep(POLL_INTERVAL);
      streamingCount = runOnNode(primary, server -> countStreaming(server, names));
    }
  }

  private static int countStreaming(Connection server, String[] names) throws SQLException {
    return Sql.one(
        server, STREAMING_COUNT_SQL, row -> row.getInt(1), server.createArrayOf("text", names));
  }

  /** Checks the setting again, because the node may have been fenced through it in the meantime. */
  private void enableOnNode(Node node, SynchronousReplicationPlan plan, Cluster desiredCluster) {
    runOnNode(
        node,
        server -> {
          String now = SystemSettings.effectiveValue(server, STANDBY_NAMES_SETTING);
          SynchronousReplicationPlan.requireReplaceable(node.name(), now, plan.names());
          // Only the leader instance may change a managed list, because it must record the change
          // first.
          if (!ManagedStandbyNames.isManaged(now)) {
            AlterSystem.writeAndReload(
                server,
                STANDBY_NAMES_SETTING,
                ManagedStandbyNames.of(desiredCluster.eligibleStandbys(node)));
          }
          if (SystemSettings.hasWeakCommitInFiles(server)) {
            AlterSystem.writeAndReload(server, COMMIT_SETTING, COMMIT_ON);
          }
          return now;
        });
  }

  @Override
  public List<String> revert(String name, Actor actor) {
    Cluster cluster = inventory.requireCluster(name);
    requireAccepted(name, withoutGoal(cluster.policy()), actor);
    // The standbys must keep the setting for as long as the primary has it.
    List<Node> nodesPrimaryFirst =
        cluster.nodes().stream()
            .sorted(
                Comparator.comparing((Node node) -> !node.id().equals(cluster.primary()))
                    .thenComparing(Node::name))
            .toList();
    Map<String, String> standbyNamesByNode = new LinkedHashMap<>();
    for (Node node : nodesPrimaryFirst) {
      String standbyNames = runOnNode(node, JdbcSynchronousReplicationService::readStandbyNames);
      if (!standbyNames.isBlank()) {
        standbyNamesByNode.put(node.name(), standbyNames);
      }
    }
    standbyNamesByNode.forEach(JdbcSynchronousReplicationService::requireNoFence);
    ReplacedSettings replaced = new ReplacedSettings(controlDatabase);
    Optional<Before> savedSettings = replaced.find(cluster.id());
    Before before = savedSettings.orElse(new Before(0, Map.of()));
    boolean managesStandbys =
        cluster.policy().managesSynchronousStandbys()
            || standbyNamesByNode.values().stream().anyMatch(ManagedStandbyNames::isManaged);
    if (savedSettings.isEmpty() && !managesStandbys) {
      return standbyNamesByNode.entrySet().stream()
          .map(list -> keptSettingMessage(list.getKey(), STANDBY_NAMES_SETTING, list.getValue()))
          .toList();
    }
    recordEvent(
        cluster,
        "cluster.waits_no_more",
        actor,
        "requested a return to the previous replication settings.",
        Map.of("nodes", standbyNamesByNode.keySet().stream().sorted().toList()));
    if (managesStandbys) {
      changePolicy(
          name,
          now -> withoutGoal(now.policy()).with(PolicyField.ON_NO_STANDBY, NoStandbyAction.BLOCK),
          actor);
      replaced.withdrawQuorum(cluster.id());
    }
    List<String> messages = new ArrayList<>();
    for (Node node : nodesPrimaryFirst) {
      String standbyList = standbyNamesByNode.getOrDefault(node.name(), "");
      if (savedSettings.isEmpty() && !ManagedStandbyNames.isReplaceable(standbyList)) {
        messages.add(keptSettingMessage(node.name(), STANDBY_NAMES_SETTING, standbyList));
        continue;
      }
      Map<String, @Nullable String> savedValues =
          before.servers().getOrDefault(node.name(), Map.of());
      messages.addAll(runOnNode(node, server -> restore(node, server, savedValues)));
    }
    if (cluster.policy().estimatedLossLimit() == 0 && before.maxLossBytes() > 0) {
      changePolicy(
          name, now -> now.policy().with(PolicyField.MAX_LOSS_BYTES, before.maxLossBytes()), actor);
      messages.add("Restored max_loss_bytes = %d in the policy.".formatted(before.maxLossBytes()));
    }
    replaced.delete(cluster.id());
    return List.copyOf(messages);
  }

  /** An enforced limit ends with its goal, or it would allow a failover with an unknown loss. */
  private static Policy withoutGoal(Policy policy) {
    return policy
        .with(PolicyField.SYNCHRONOUS_GOAL, SynchronousGoal.NONE)
        .with(PolicyField.MAX_LOSS_BYTES, policy.estimatedLossLimit());
  }

  /** A fenced node gets its previous list back when it is unfenced. */
  private static void requireNoFence(String node, String names) {
    if (ManagedStandbyNames.isFence(names)) {
      throw new InventoryConflictException(
          "",
          node
              + " is fenced, so its synchronous_standby_names cannot be restored. Rejoin"
              + " it as a standby (docs/operations/rejoin.md), then try again.");
    }
  }

  /** What {@code ALTER SYSTEM} wrote there. */
  private static String readStandbyNames(Connection server) throws SQLException {
    return requireNonNullElse(SystemSettings.alterSystemValue(server, STANDBY_NAMES_SETTING), "");
  }

  /** Leaves both settings unchanged if a user has set a different list since. */
  static List<String> restore(
      Node node, Connection server, Map<String, @Nullable String> savedValues) throws SQLException {
    Sql.one(server, ManagedStandbyNames.TERMINATE_WRITERS_SQL, row -> row.getInt(1));
    String standbyNames = readStandbyNames(server);
    if (!standbyNames.isBlank() && !isGeneratedList(standbyNames)) {
      return List.of(keptSettingMessage(node.name(), STANDBY_NAMES_SETTING, standbyNames));
    }
    List<String> messages = new ArrayList<>();
    if (!standbyNames.isBlank()
        || !requireNonNullElse(savedValues.get(STANDBY_NAMES_SETTING), "").isBlank()) {
      messages.add(
          restore(node, server, STANDBY_NAMES_SETTING, savedValues.get(STANDBY_NAMES_SETTING)));
    }
    if (savedValues.containsKey(COMMIT_SETTING)) {
      String savedCommitLevel = savedValues.get(COMMIT_SETTING);
      String now = SystemSettings.alterSystemValue(server, COMMIT_SETTING);
      if (COMMIT_ON.equals(now)) {
        messages.add(restore(node, server, COMMIT_SETTING, savedCommitLevel));
      } else if (now != null && !now.equals(savedCommitLevel)) {
        messages.add(keptSettingMessage(node.name(), COMMIT_SETTING, now));
      }
    }
    return messages;
  }

  private static String restore(
      Node node, Connection server, String setting, @Nullable String value) throws SQLException {
    AlterSystem.writeAndReload(server, setting, value);
    return value == null
        ? "%s: reset %s.".formatted(node.name(), setting)
        : "%s: restored %s = '%s'.".formatted(node.name(), setting, value);
  }

  private static String keptSettingMessage(String node, String setting, String value) {
    return "%s keeps %s = '%s', which was set outside Failover Dashboard."
        .formatted(node, setting, value);
  }

  /** Lets a running operation refuse the new policy before any list is written. */
  private void requireAccepted(String name, Policy policy, Actor actor) {
    editor.edit(
        new InventoryEdit.ReplacePolicy(name, InventoryEdit.ANY_VERSION, PolicyForm.of(policy)),
        new InventoryEditor.Options(true, ServerCheck.NONE),
        actor);
  }

  /** Reloads the policy, which may have changed while the standbys reconnected. */
  private void changePolicy(String name, Function<Cluster, Policy> change, Actor actor) {
    Cluster now = inventory.requireCluster(name);
    PolicyForm policy = PolicyForm.of(change.apply(now));
    editor.edit(
        new InventoryEdit.ReplacePolicy(name, now.version(), policy),
        InventoryEditor.Options.WRITE,
        actor);
  }

  private <T> T runOnNode(Node node, ServerConnector.Work<T> work) {
    try {
      return connector.runOn(node, inventory, work);
    } catch (InvalidInputException failure) {
      Violation violation = failure.violations().getFirst();
      if (!violation.field().matches("host|port")) {
        throw failure;
      }
      throw new InvalidInputException(
          violation.field(),
          "%s. Every node must respond: start %s or delete it, then repeat the request"
              .formatted(violation.reason(), node.name()));
    }
  }
}
