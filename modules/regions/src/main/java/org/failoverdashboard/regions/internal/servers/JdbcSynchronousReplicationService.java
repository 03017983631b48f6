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
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.QuorumStandbyNames;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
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
  private static final String NAMES = "synchronous_standby_names";
  private static final String COMMIT = "synchronous_commit";

  /** The {@link #COMMIT} level that replaces one that does not wait for a standby's flush. */
  private static final String WAITING = "on";

  private static final String UPSTREAM = "primary_conninfo";

  /** How long a standby may take to reconnect after its application name changes. */
  private static final Duration CONNECTED_ANEW = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(200);

  /** The prefix of {@code synchronous_standby_names} on a fenced node. */
  private static final String FENCE = "\"failover-dashboard: nobody";

  private static final String STREAMING =
      """
      select count(distinct application_name) from pg_stat_replication
       where state = 'streaming' and application_name = any (?)
      """;

  @Resource(lookup = "jdbc/control", shareable = false)
  DataSource control;

  @Inject Inventory inventory;
  @Inject InventoryEditor editor;
  @Inject Event<DomainEvent> happened;
  @Inject IdGenerator idGenerator;
  @Inject Time time;
  private final ServerConnector connector = new ServerConnector();

  @Override
  public String enable(String name, SynchronousChoice choice, Actor by)
      throws InterruptedException {
    Cluster cluster = cluster(name);
    List<Server> servers = new ArrayList<>();
    ReplacedSettings before = new ReplacedSettings(control);
    boolean ordered = before.of(cluster.id()).isPresent();
    Map<String, Map<String, @Nullable String>> replaced = new HashMap<>();
    for (Node node : cluster.nodes()) {
      servers.add(
          at(
              node,
              server -> {
                replaced.put(node.name(), toBeReplaced(server, ordered));
                return inspect(node, server);
              }));
    }
    boolean managed = cluster.policy().managesSynchronousStandbys();
    SynchronousReplicationPlan plan =
        SynchronousReplicationPlan.of(servers, managed || choice.onNoStandby() != null);
    Cluster wanted = choice.applyTo(cluster);
    Node primary = cluster.node(plan.primary()).orElseThrow();
    String names = ManagedStandbyNames.of(wanted.eligibleStandbys(primary));
    if (servers.stream().allMatch(server -> server.names().isBlank())) {
      before.forget(cluster.id());
    }
    before.keep(cluster.id(), new Before(cluster.policy().maxLossBytes(), replaced));
    recordEvent(
        cluster,
        "cluster.waits_for_standbys",
        by,
        "requested synchronous replication on every server.",
        Map.of(NAMES, names, "renamed", plan.renamed()));
    for (String standby : plan.renamed()) {
      Node node = cluster.node(standby).orElseThrow();
      at(
          node,
          server -> {
            String upstream = SystemSettings.inForce(server, UPSTREAM);
            AlterSystem.writeAndReload(server, UPSTREAM, named(upstream, standby));
            return standby;
          });
    }
    awaitStandbys(
        primary,
        cluster.promotableExcept(primary).stream().map(Node::name).toList(),
        plan.streaming());
    awaitStandbys(primary, wanted.eligibleStandbys(primary), 1);
    for (Node node : cluster.nodes()) {
      if (!node.equals(primary)) {
        enableOn(node, plan, wanted);
      }
    }
    enableOn(primary, plan, wanted);
    changePolicy(name, now -> choice.applyTo(now).policy(), by);
    return names;
  }

  private Cluster cluster(String name) {
    return inventory
        .cluster(name)
        .orElseThrow(() -> new NotInInventoryException("There is no cluster " + name + "."));
  }

  private static Server inspect(Node node, Connection server) throws SQLException {
    if (SystemSettings.isStartedEarly(server)) {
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
        DiscoveryQueries.facts(server),
        SystemSettings.inForce(server, NAMES),
        node.promotion() != Promotion.NEVER);
  }

  /**
   * Returns the settings to save for a later revert, excluding a list that Failover Dashboard set.
   * The format alone is not proof, because readiness recommends the same one to users.
   *
   * @param ordered whether Failover Dashboard has already enabled synchronous replication
   */
  private static Map<String, @Nullable String> toBeReplaced(Connection server, boolean ordered)
      throws SQLException {
    Map<String, @Nullable String> replaced = new HashMap<>();
    String names = SystemSettings.written(server, NAMES);
    replaced.put(
        NAMES,
        names != null && (ordered ? isOurs(names) : ManagedStandbyNames.isManaged(names))
            ? null
            : names);
    if (SystemSettings.commitsEarly(server)) {
      replaced.put(COMMIT, SystemSettings.written(server, COMMIT));
    }
    return replaced;
  }

  private static boolean isOurs(String names) {
    return QuorumStandbyNames.nodes(names).isPresent() || ManagedStandbyNames.isManaged(names);
  }

  /** Records the request and its user before any server is changed. */
  private void recordEvent(
      Cluster cluster, String type, Actor by, String what, Map<String, Object> payload) {
    happened.fire(
        new DomainEvent(
            idGenerator.next(),
            DomainEvent.clusterStream(cluster.name()),
            type,
            time.now(),
            by,
            null,
            by.name() + " " + what,
            payload));
  }

  private static String named(String upstream, String standby) {
    try {
      return ConnectionString.parse(upstream).withApplicationName(standby).format();
    } catch (IllegalArgumentException unreadable) {
      throw new InventoryConflictException(
          "",
          "The primary_conninfo of " + standby + " cannot be changed: " + unreadable.getMessage());
    }
  }

  /** All writes would block if the primary waited for names that no standby uses. */
  private void awaitStandbys(Node primary, List<String> standbys, int required)
      throws InterruptedException {
    String[] names = standbys.toArray(String[]::new);
    long limit = time.nanoTime() + CONNECTED_ANEW.toNanos();
    int streaming = at(primary, server -> streaming(server, names));
    while (streaming < required) {
      if (time.nanoTime() > limit) {
        throw new InventoryConflictException(
            "",
            "Synchronous replication needs %d of the standbys %s, but only %d stream from %s under their node names. It was not enabled. Check the logs of the other standbys and try again."
                .formatted(required, String.join(", ", standbys), streaming, primary.name()));
      }
      time.sleep(POLL);
      streaming = at(primary, server -> streaming(server, names));
    }
  }

  private static int streaming(Connection server, String[] names) throws SQLException {
    return Sql.one(server, STREAMING, row -> row.getInt(1), server.createArrayOf("text", names));
  }

  /** Checks the setting again, because the node may have been fenced through it in the meantime. */
  private void enableOn(Node node, SynchronousReplicationPlan plan, Cluster wanted) {
    at(
        node,
        server -> {
          String now = SystemSettings.inForce(server, NAMES);
          SynchronousReplicationPlan.requireReplaceable(node.name(), now, plan.names());
          // Only the leader instance may change a managed list, because it must record the change
          // first.
          if (!ManagedStandbyNames.isManaged(now)) {
            AlterSystem.writeAndReload(
                server, NAMES, ManagedStandbyNames.of(wanted.eligibleStandbys(node)));
          }
          if (SystemSettings.commitsEarly(server)) {
            AlterSystem.writeAndReload(server, COMMIT, WAITING);
          }
          return now;
        });
  }

  @Override
  public List<String> revert(String name, Actor by) {
    Cluster cluster = cluster(name);
    // The standbys must keep the setting for as long as the primary has it.
    List<Node> primaryFirst =
        cluster.nodes().stream()
            .sorted(
                Comparator.comparing((Node node) -> !node.id().equals(cluster.primary()))
                    .thenComparing(Node::name))
            .toList();
    Map<String, String> lists = new LinkedHashMap<>();
    for (Node node : primaryFirst) {
      String names = at(node, JdbcSynchronousReplicationService::list);
      if (!names.isBlank()) {
        lists.put(node.name(), names);
      }
    }
    lists.forEach(JdbcSynchronousReplicationService::requireNoFence);
    ReplacedSettings replaced = new ReplacedSettings(control);
    Optional<Before> saved = replaced.of(cluster.id());
    Before before = saved.orElse(new Before(0, Map.of()));
    boolean managed =
        cluster.policy().managesSynchronousStandbys()
            || lists.values().stream().anyMatch(ManagedStandbyNames::isManaged);
    if (saved.isEmpty() && !managed) {
      return lists.entrySet().stream()
          .map(list -> stays(list.getKey(), NAMES, list.getValue()))
          .toList();
    }
    recordEvent(
        cluster,
        "cluster.waits_no_more",
        by,
        "requested a return to the previous replication settings.",
        Map.of("nodes", lists.keySet().stream().sorted().toList()));
    if (managed) {
      changePolicy(
          name,
          now ->
              now.policy()
                  .with(PolicyField.SYNCHRONOUS_GOAL, SynchronousGoal.NONE)
                  .with(PolicyField.ON_NO_STANDBY, NoStandbyAction.BLOCK),
          by);
      replaced.withdrawQuorum(cluster.id());
    }
    List<String> said = new ArrayList<>();
    for (Node node : primaryFirst) {
      String list = lists.getOrDefault(node.name(), "");
      if (saved.isEmpty() && !ManagedStandbyNames.isReplaceable(list)) {
        said.add(stays(node.name(), NAMES, list));
        continue;
      }
      Map<String, @Nullable String> was = before.servers().getOrDefault(node.name(), Map.of());
      said.addAll(at(node, server -> restore(node, server, was)));
    }
    if (cluster.policy().maxLossBytes() == 0 && before.maxLossBytes() > 0) {
      changePolicy(
          name, now -> now.policy().with(PolicyField.MAX_LOSS_BYTES, before.maxLossBytes()), by);
      said.add("Restored max_loss_bytes = %d in the policy.".formatted(before.maxLossBytes()));
    }
    replaced.forget(cluster.id());
    return List.copyOf(said);
  }

  /** A fenced node gets its previous list back when it is unfenced. */
  private static void requireNoFence(String node, String names) {
    if (names.startsWith(FENCE)) {
      throw new InventoryConflictException(
          "",
          node
              + " is fenced, so its synchronous_standby_names cannot be restored. Rejoin"
              + " it as a standby (docs/operations/rejoin.md), then try again.");
    }
  }

  /** What {@code ALTER SYSTEM} wrote there. */
  private static String list(Connection server) throws SQLException {
    return requireNonNullElse(SystemSettings.written(server, NAMES), "");
  }

  /** Leaves both settings unchanged if a user has set a different list since. */
  private static List<String> restore(
      Node node, Connection server, Map<String, @Nullable String> was) throws SQLException {
    Sql.one(server, ManagedStandbyNames.TERMINATE_WRITERS, row -> row.getInt(1));
    String names = list(server);
    if (!names.isBlank() && !isOurs(names)) {
      return List.of(stays(node.name(), NAMES, names));
    }
    List<String> said = new ArrayList<>();
    if (!names.isBlank() || !requireNonNullElse(was.get(NAMES), "").isBlank()) {
      said.add(restore(node, server, NAMES, was.get(NAMES)));
    }
    if (was.containsKey(COMMIT)) {
      String before = was.get(COMMIT);
      String now = SystemSettings.written(server, COMMIT);
      if (WAITING.equals(now)) {
        said.add(restore(node, server, COMMIT, before));
      } else if (now != null && !now.equals(before)) {
        said.add(stays(node.name(), COMMIT, now));
      }
    }
    return said;
  }

  private static String restore(
      Node node, Connection server, String setting, @Nullable String value) throws SQLException {
    AlterSystem.writeAndReload(server, setting, value);
    return value == null
        ? "%s: reset %s.".formatted(node.name(), setting)
        : "%s: restored %s = '%s'.".formatted(node.name(), setting, value);
  }

  private static String stays(String node, String setting, String value) {
    return "%s keeps %s = '%s', which was set outside Failover Dashboard."
        .formatted(node, setting, value);
  }

  /** Reloads the policy, which may have changed while the standbys reconnected. */
  private void changePolicy(String name, Function<Cluster, Policy> change, Actor by) {
    Cluster now = cluster(name);
    PolicyForm policy = PolicyForm.of(change.apply(now));
    editor.edit(
        new InventoryEdit.ReplacePolicy(name, now.version(), policy),
        new InventoryEditor.Options(false, false),
        by);
  }

  private <T> T at(Node node, ServerConnector.Work<T> work) {
    return connector.at(node, inventory, work);
  }
}
