package org.failoverdashboard.regions.domain;

import static java.util.Objects.requireNonNullElse;
import static org.failoverdashboard.regions.domain.DeclaredInventory.Scope.KEEP_ALL;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.regions.api.edits.CloudRegions;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.CreateCluster;
import org.failoverdashboard.regions.api.edits.InventoryEdit.CreateNode;
import org.failoverdashboard.regions.api.edits.InventoryEdit.CreateRegion;
import org.failoverdashboard.regions.api.edits.InventoryEdit.DeleteCluster;
import org.failoverdashboard.regions.api.edits.InventoryEdit.DeleteNode;
import org.failoverdashboard.regions.api.edits.InventoryEdit.DeleteRegion;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Import;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ReplaceCluster;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ReplaceNode;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ReplacePolicy;
import org.failoverdashboard.regions.api.edits.InventoryEdit.ReplaceRegion;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.domain.DeclaredInventory.Scope;
import org.jspecify.annotations.Nullable;

/**
 * Computes the result of an inventory edit. Every edit is converted to a partial document, so that
 * all edits pass the same validation.
 */
public final class InventoryEditPlanner {
  private static final String REGION = "regions[0].";
  private static final String CLUSTER = "clusters[0].";
  private static final String NODE = CLUSTER + "nodes[0].";
  private static final String POLICY = CLUSTER + "policy.";

  private final VersionedInventory known;

  /**
   * A PUT replaces a version that its sender has read. An imported file can predate a pause or
   * maintenance.
   */
  private final boolean keepSuspensions;

  private InventoryEditPlanner(VersionedInventory known, boolean keepSuspensions) {
    this.keepSuspensions = keepSuspensions;
    this.known = known;
  }

  /**
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the object does not
   *     exist
   * @throws InventoryConflictException if the edit conflicts with the inventory
   * @throws org.failoverdashboard.regions.api.errors.StaleVersionException if the object was
   *     modified concurrently
   */
  public static InventoryDraft draft(InventoryEdit edit, VersionedInventory known) {
    return new InventoryEditPlanner(known, edit instanceof Import).draft(edit);
  }

  private InventoryDraft draft(InventoryEdit edit) {
    return switch (edit) {
      case CreateRegion(RegionForm form) -> createRegion(form);
      case ReplaceRegion(String code, long version, RegionForm form) -> {
        known.region(code, version);
        yield take(region(named(form, code)), REGION, KEEP_ALL);
      }
      case DeleteRegion(String code, long version) -> without(known.withoutRegion(code, version));
      case CreateCluster(ClusterForm form) -> createCluster(form);
      case ReplaceCluster(String name, long version, ClusterForm form) -> {
        known.cluster(name, version);
        var scope = form.nodes() == null ? KEEP_ALL : Scope.dropNodesOf(name);
        yield take(cluster(named(form, name)), CLUSTER, scope);
      }
      case DeleteCluster(String name, long version) -> without(known.withoutCluster(name, version));
      case CreateNode(String cluster, NodeForm form) -> createNode(cluster, form);
      case ReplaceNode(String cluster, String node, long version, NodeForm form) -> {
        VersionedInventory.node(known.cluster(cluster, version), node);
        yield take(within(cluster, named(form, node)), NODE, KEEP_ALL);
      }
      case DeleteNode(String cluster, String node, long version) ->
          without(known.withoutNode(cluster, node, version));
      case ReplacePolicy(String cluster, long version, PolicyForm form) -> {
        DeclaredCluster current = known.cluster(cluster, version);
        yield take(cluster(current.form(form, current.paused(), null)), POLICY, KEEP_ALL);
      }
      case Pause(String cluster, boolean paused, String reason, _) -> {
        ReasonValidator.required(reason);
        DeclaredCluster current = known.cluster(cluster);
        PolicyForm policy = PolicyForm.of(current.policy());
        yield take(cluster(current.form(policy, paused, null)), CLUSTER, KEEP_ALL);
      }
      case Maintenance(String cluster, String node, boolean on, String reason, _) -> {
        ReasonValidator.required(reason);
        DeclaredNode current = VersionedInventory.node(known.cluster(cluster), node);
        yield take(within(cluster, current.withMaintenance(on).toForm()), NODE, KEEP_ALL);
      }
      case Import(InventoryForm form, boolean prune, _) -> take(form, "", scope(form, prune));
    };
  }

  private InventoryDraft createRegion(RegionForm form) {
    ViolationCollector violationCollector = new ViolationCollector(REGION);
    if (form.code() != null && known.inventory().region(form.code()).isPresent()) {
      violationCollector.conflict("code", taken("a region " + form.code()));
    }
    return take(region(form), violationCollector, REGION, KEEP_ALL);
  }

  private InventoryDraft createCluster(ClusterForm form) {
    ViolationCollector violationCollector = new ViolationCollector(CLUSTER);
    if (form.name() != null && known.inventory().cluster(form.name()).isPresent()) {
      violationCollector.conflict("name", taken("a cluster " + form.name()));
    }
    return take(cluster(form), violationCollector, CLUSTER, KEEP_ALL);
  }

  private InventoryDraft createNode(String cluster, NodeForm form) {
    ViolationCollector violationCollector = new ViolationCollector(NODE);
    if (form.name() != null && known.cluster(cluster).node(form.name()).isPresent()) {
      violationCollector.conflict(
          "name", taken("a node " + form.name() + " in cluster " + cluster));
    }
    return take(within(cluster, form), violationCollector, NODE, KEEP_ALL);
  }

  private static String taken(String what) {
    return "there is "
        + what
        + " already; choose another name, or update the existing one with PUT";
  }

  private InventoryDraft without(DeclaredInventory after) {
    return checked(
        new InventoryDraft(known.inventory(), after, Map.of(), ""), new ViolationCollector(""));
  }

  private InventoryDraft take(InventoryForm form, String root, Scope scope) {
    return take(form, new ViolationCollector(root), root, scope);
  }

  private InventoryDraft take(
      InventoryForm form, ViolationCollector violationCollector, String root, Scope scope) {
    DeclaredInventory declared =
        InventoryDocumentValidator.read(
            withPlaces(withPatroni(form)), known.inventory(), keepSuspensions, violationCollector);
    violationCollector.throwIfWrong();
    DeclaredInventory after = known.inventory().merged(declared, scope);
    InventoryDraft draft =
        new InventoryDraft(known.inventory(), after, InventoryDraft.pathsOf(declared), root);
    return checked(draft, violationCollector);
  }

  /** Keeps an omitted Patroni address, because clients cannot read it back in full. */
  private InventoryForm withPatroni(InventoryForm form) {
    List<ClusterForm> clusters = form.clusters();
    return clusters == null
        ? form
        : new InventoryForm(form.regions(), clusters.stream().map(this::withPatroni).toList());
  }

  @SuppressWarnings("NullAway") // validation reports null entries
  private ClusterForm withPatroni(ClusterForm form) {
    if (form == null || form.patroni() != null || form.name() == null) {
      return form;
    }
    return new ClusterForm(
        form.name(),
        form.policy(),
        form.paused(),
        form.tags(),
        known
            .inventory()
            .cluster(form.name())
            .map(DeclaredCluster::patroni)
            .map(PatroniApi::displayAddress)
            .orElse(null),
        form.nodes(),
        form.poolers(),
        form.dns(),
        form.cloudnativepg());
  }

  /** Adds well-known cloud regions that the nodes use and that do not exist yet. */
  private InventoryForm withPlaces(InventoryForm form) {
    List<RegionForm> declared = requireNonNullElse(form.regions(), List.of());
    List<RegionForm> places =
        nodes(form)
            .map(NodeForm::region)
            .filter(Objects::nonNull)
            .distinct()
            .filter(code -> known.inventory().region(code).isEmpty())
            .filter(code -> declared.stream().noneMatch(it -> it != null && code.equals(it.code())))
            .flatMap(code -> CloudRegions.of(code).stream())
            .toList();
    return places.isEmpty()
        ? form
        : new InventoryForm(
            Stream.concat(declared.stream(), places.stream()).toList(), form.clusters());
  }

  private static Stream<NodeForm> nodes(InventoryForm form) {
    return requireNonNullElse(form.clusters(), List.<ClusterForm>of()).stream()
        .filter(cluster -> cluster != null && cluster.nodes() != null)
        .flatMap(cluster -> requireNonNullElse(cluster.nodes(), List.<NodeForm>of()).stream())
        .filter(Objects::nonNull);
  }

  private static InventoryDraft checked(
      InventoryDraft draft, ViolationCollector violationCollector) {
    new InventoryConsistencyValidator(draft, violationCollector).run();
    violationCollector.throwIfAny();
    return draft;
  }

  private static Scope scope(InventoryForm form, boolean prune) {
    if (!prune) {
      return KEEP_ALL;
    }
    Set<String> listingNodes = new HashSet<>();
    for (ClusterForm cluster : requireNonNullElse(form.clusters(), List.<ClusterForm>of())) {
      if (cluster != null && cluster.name() != null && cluster.nodes() != null) {
        listingNodes.add(cluster.name());
      }
    }
    return new Scope(form.regions() != null, form.clusters() != null, listingNodes);
  }

  private static InventoryForm region(RegionForm form) {
    return new InventoryForm(List.of(form), null);
  }

  private static InventoryForm cluster(ClusterForm form) {
    return new InventoryForm(null, List.of(form));
  }

  /** Wraps one node in a document for its unchanged cluster. */
  private InventoryForm within(String cluster, NodeForm node) {
    DeclaredCluster current = known.cluster(cluster);
    PolicyForm policy = PolicyForm.of(current.policy());
    return cluster(current.form(policy, current.paused(), List.of(node)));
  }

  /** The body may omit the name that is in the URL, but must not contradict it. */
  private static RegionForm named(RegionForm form, String code) {
    same("code", form.code(), code);
    return new RegionForm(
        code, form.name(), form.latitude(), form.longitude(), form.failureDomain(), form.tags());
  }

  private static ClusterForm named(ClusterForm form, String name) {
    same("name", form.name(), name);
    return new ClusterForm(
        name,
        form.policy(),
        form.paused(),
        form.tags(),
        form.patroni(),
        form.nodes(),
        form.poolers(),
        form.dns(),
        form.cloudnativepg());
  }

  private static NodeForm named(NodeForm form, String name) {
    same("name", form.name(), name);
    return new NodeForm(
        name,
        form.region(),
        form.role(),
        form.host(),
        form.port(),
        form.replicationHost(),
        form.replicationPort(),
        form.promotion(),
        form.priority(),
        form.maintenance(),
        form.database(),
        form.user(),
        form.password(),
        form.passwordReference(),
        form.passwordStored());
  }

  private static void same(String field, @Nullable String sent, String addressed) {
    if (sent != null && !sent.equals(addressed)) {
      throw new InvalidInputException(
          field,
          "cannot be changed: it is " + addressed + " in the URL, but " + sent + " in the body");
    }
  }
}
