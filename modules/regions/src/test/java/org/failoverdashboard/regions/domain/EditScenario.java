package org.failoverdashboard.regions.domain;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;
import org.failoverdashboard.regions.domain.InventoryDraft.SubmittedNode;
import org.failoverdashboard.regions.domain.ServerReport.Slot;
import org.failoverdashboard.regions.domain.ServerSurvey.NodeName;

/**
 * The cluster orders with managed synchronous replication, and its servers by host name. The
 * primary a and the standby c are in eu, and b is in us.
 */
final class EditScenario {
  static final long ANY = InventoryEdit.ANY_VERSION;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .build();

  final Map<String, ServerReport> servers = new HashMap<>();
  final Map<NodeName, ServerIdentity> otherClusters = new HashMap<>();
  ServerCheck check = ServerCheck.IF_RESPONDING;
  boolean ours = true;
  private VersionedInventory stored = Inventories.empty();

  EditScenario() {
    save(
        new InventoryEdit.Import(
            parse(
                InventoryForm.class,
                """
                {regions: [{code: 'eu', latitude: 1, longitude: 1}, {code: 'us', latitude: 2, longitude: 2},
                           {code: 'spare', latitude: 3, longitude: 3}],
                 clusters: [{name: 'orders', policy: {synchronous_goal: 'region'}, nodes: [%s, %s, %s]}]}
                """
                    .formatted(
                        node("a", "eu", "role: 'primary'"),
                        node("b", "us", ""),
                        node("c", "eu", ""))),
            false));
    primary(List.of("b"), "b", "c");
    standby("b", List.of("a", "c"), "slot_c");
    standby("c", List.of("b"), "slot_b");
  }

  /** Returns a node whose host has its name, unless the extra fields give another. */
  static String node(String name, String region, String extra) {
    return "{name: '%s', region: '%s', user: 'failover', password_reference: 'env:PW'%s%s}"
        .formatted(
            name,
            region,
            extra.contains("host:") ? "" : ", host: '" + name + "'",
            extra.isEmpty() ? "" : ", " + extra);
  }

  static <T> T parse(Class<T> type, String json) {
    try {
      return JSON.readValue(json, type);
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  static InventoryEdit add(String name, String region, String extra) {
    return new InventoryEdit.CreateNode("orders", parse(NodeForm.class, node(name, region, extra)));
  }

  static InventoryEdit replace(String name, String region, String extra) {
    return new InventoryEdit.ReplaceNode(
        "orders", name, ANY, parse(NodeForm.class, node(name, region, extra)));
  }

  static InventoryEdit replaceNodes(String... nodes) {
    return new InventoryEdit.ReplaceCluster(
        "orders", ANY, parse(ClusterForm.class, "{nodes: [" + String.join(", ", nodes) + "]}"));
  }

  static InventoryEdit delete(String name) {
    return new InventoryEdit.DeleteNode("orders", name, ANY);
  }

  static InventoryEdit policy(String fields) {
    return new InventoryEdit.ReplacePolicy(
        "orders", ANY, parse(PolicyForm.class, "{" + fields + "}"));
  }

  static InventoryEdit importClusters(boolean prune, String clusters) {
    return new InventoryEdit.Import(
        parse(InventoryForm.class, "{clusters: [" + clusters + "]}"), prune);
  }

  static ServerIdentity identity(String system, String server) {
    return new ServerIdentity(system, Instant.ofEpochSecond(server.hashCode()));
  }

  void primary(List<String> listed, String... streaming) {
    List<Slot> slots =
        Stream.of("b", "c")
            .map(it -> new Slot("slot_" + it, false, List.of(streaming).contains(it), false))
            .toList();
    servers.put(
        "a",
        new ServerReport(
            identity("1", "a"),
            false,
            listed.isEmpty() ? "" : ManagedStandbyNames.of(listed),
            List.of(streaming),
            "",
            slots));
  }

  void standby(String name, List<String> listed, String... inactiveSlots) {
    List<Slot> slots =
        Stream.of(inactiveSlots)
            .map(it -> new Slot(it, it.startsWith("failover_copy_"), false, false))
            .toList();
    servers.put(
        name,
        new ServerReport(
            identity("1", name),
            true,
            ManagedStandbyNames.of(listed),
            List.of(),
            "slot_" + name,
            slots));
  }

  void plainServer(String host, String system, boolean inRecovery) {
    servers.put(
        host, new ServerReport(identity(system, host), inRecovery, "", List.of(), "", List.of()));
  }

  InventoryDraft draft(InventoryEdit edit) {
    return InventoryEditPlanner.draft(edit, stored);
  }

  /** Saves an edit without assessing it. */
  DeclaredCluster save(InventoryEdit edit) {
    stored = new VersionedInventory(draft(edit).after(), Map.of(), Map.of());
    return stored.cluster("orders");
  }

  EditAssessment assess(InventoryEdit edit) {
    InventoryDraft draft = draft(edit);
    ServerSurvey survey =
        new ServerSurvey(
            new HashMap<>(),
            new HashMap<>(),
            new HashMap<>(),
            otherClusters,
            Set.of(),
            Map.of(),
            ours ? Set.of("orders") : Set.of());
    for (ClusterChange change : ClusterChange.dependingOnServers(draft)) {
      for (DeclaredNode node : change.nodesBefore()) {
        Optional.ofNullable(servers.get(node.host()))
            .ifPresent(it -> survey.current().put(new NodeName(change.name(), node.name()), it));
      }
    }
    for (SubmittedNode submitted : draft.changedConnections()) {
      NodeName name = new NodeName(submitted.cluster().name(), submitted.node().name());
      Optional.ofNullable(servers.get(submitted.node().host()))
          .ifPresentOrElse(
              it -> survey.proposed().put(name, it),
              () ->
                  survey.failures().put(name, new Violation("host", "the connection is refused")));
    }
    return EditAssessment.of(edit, draft, survey, check);
  }

  String effects(InventoryEdit edit) {
    return assess(edit).effects().stream()
        .map(it -> it.kind().word() + ": " + it.text())
        .collect(Collectors.joining("\n"));
  }
}
