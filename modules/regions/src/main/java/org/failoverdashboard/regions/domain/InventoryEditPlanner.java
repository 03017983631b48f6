package org.failoverdashboard.regions.domain;

import static java.util.Objects.requireNonNullElse;
import static org.failoverdashboard.regions.domain.DeclaredInventory.Scope.KEEP_ALL;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.domain.DeclaredInventory.Scope;
import org.jspecify.annotations.Nullable;

/**
 * Computes the result of an inventory edit. Every edit is converted to a partial document, so that
 * all edits pass the same validation.
 */
public final class InventoryEditPlanner {
  private static final int GROUP_QUORUM = 2;
  private static final String REGION_FIELD_PREFIX = "regions[0].";
  private static final String CLUSTER = "clusters[0].";
  private static final String NODE_PATH = CLUSTER + "nodes[0].";
  private static final String POLICY_PATH = CLUSTER + "policy.";

  private final VersionedInventory stored;

  /**
   * A PUT replaces a version that its sender has read. An imported file can predate a pause or
   * maintenance, and so ends neither.
   */
  private final boolean keepSuspensions;

  private final boolean inGroup;

  private InventoryEditPlanner(
      VersionedInventory stored, boolean keepSuspensions, boolean inGroup) {
    this.inGroup = inGroup;
    this.keepSuspensions = keepSuspensions;
    this.stored = stored;
  }

  /**
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the object does not
   *     exist
   * @throws InventoryConflictException if the edit conflicts with the inventory
   * @throws org.failoverdashboard.regions.api.errors.StaleVersionException if the object was
   *     modified concurrently
   */
  public static InventoryDraft draft(InventoryEdit edit, VersionedInventory stored) {
    return draft(edit, stored, false);
  }

  /**
   * @param inGroup whether the installation is a group, whose new clusters require two instances
   */
  public static InventoryDraft draft(
      InventoryEdit edit, VersionedInventory stored, boolean inGroup) {
    return new InventoryEditPlanner(stored, edit instanceof Import, inGroup).createDraft(edit);
  }

  private InventoryDraft createDraft(InventoryEdit edit) {
    return switch (edit) {
      case CreateRegion(RegionForm form) -> createRegion(form);
      case ReplaceRegion(String regionCode, long expectedVersion, RegionForm form) -> {
        stored.region(regionCode, expectedVersion);
        yield draftMerge(wrapRegion(withName(form, regionCode)), REGION_FIELD_PREFIX, KEEP_ALL);
      }
      case DeleteRegion(String regionCode, long expectedVersion) ->
          draftRemoval(stored.withoutRegion(regionCode, expectedVersion));
      case CreateCluster(ClusterForm form) -> createCluster(form);
      case ReplaceCluster(String clusterName, long expectedVersion, ClusterForm form) -> {
        stored.cluster(clusterName, expectedVersion);
        var scope = form.nodes() == null ? KEEP_ALL : Scope.dropNodesOf(clusterName);
        requireSameName("name", form.name(), clusterName);
        yield draftMerge(wrapCluster(form.withName(clusterName)), CLUSTER, scope);
      }
      case DeleteCluster(String clusterName, long expectedVersion) ->
          draftRemoval(stored.withoutCluster(clusterName, expectedVersion));
      case CreateNode(String cluster, NodeForm form) -> createNode(cluster, form);
      case ReplaceNode(String cluster, String node, long expectedVersion, NodeForm form) -> {
        VersionedInventory.node(stored.cluster(cluster, expectedVersion), node);
        requireSameName("name", form.name(), node);
        yield draftMerge(wrapNode(cluster, form.withName(node)), NODE_PATH, KEEP_ALL);
      }
      case DeleteNode(String cluster, String node, long expectedVersion) ->
          draftRemoval(stored.withoutNode(cluster, node, expectedVersion));
      case ReplacePolicy(String cluster, long expectedVersion, PolicyForm form) -> {
        DeclaredCluster current = stored.cluster(cluster, expectedVersion);
        yield draftMerge(
            wrapCluster(current.formWith(form, current.paused(), null)), POLICY_PATH, KEEP_ALL);
      }
      case Pause(String cluster, boolean paused, String reason, _) -> {
        ReasonValidator.required(reason);
        DeclaredCluster current = stored.cluster(cluster);
        PolicyForm policy = PolicyForm.of(current.policy());
        yield draftMerge(wrapCluster(current.formWith(policy, paused, null)), CLUSTER, KEEP_ALL);
      }
      case Maintenance(String cluster, String node, boolean enabled, String reason, _) -> {
        ReasonValidator.required(reason);
        DeclaredNode currentNode = VersionedInventory.node(stored.cluster(cluster), node);
        yield draftMerge(
            wrapNode(cluster, currentNode.withMaintenance(enabled).toForm()), NODE_PATH, KEEP_ALL);
      }
      case Import(InventoryForm form, boolean prune, _) -> draftMerge(form, "", scope(form, prune));
    };
  }

  private InventoryDraft createRegion(RegionForm form) {
    ViolationCollector violationCollector = new ViolationCollector(REGION_FIELD_PREFIX);
    if (form.code() != null && stored.inventory().region(form.code()).isPresent()) {
      violationCollector.recordConflict("code", alreadyExistsMessage("a region " + form.code()));
    }
    return draftMerge(wrapRegion(form), violationCollector, REGION_FIELD_PREFIX, KEEP_ALL);
  }

  private InventoryDraft createCluster(ClusterForm form) {
    ViolationCollector violationCollector = new ViolationCollector(CLUSTER);
    if (form.name() != null && stored.inventory().cluster(form.name()).isPresent()) {
      violationCollector.recordConflict("name", alreadyExistsMessage("a cluster " + form.name()));
    }
    return draftMerge(wrapCluster(form), violationCollector, CLUSTER, KEEP_ALL);
  }

  private InventoryDraft createNode(String cluster, NodeForm form) {
    ViolationCollector violationCollector = new ViolationCollector(NODE_PATH);
    if (form.name() != null && stored.cluster(cluster).node(form.name()).isPresent()) {
      violationCollector.recordConflict(
          "name", alreadyExistsMessage("a node " + form.name() + " in cluster " + cluster));
    }
    return draftMerge(wrapNode(cluster, form), violationCollector, NODE_PATH, KEEP_ALL);
  }

  private static String alreadyExistsMessage(String description) {
    return "there is " + description + " already; choose another name, or edit the existing one";
  }

  private InventoryDraft draftRemoval(DeclaredInventory after) {
    return validateDraft(
        new InventoryDraft(stored.inventory(), after, Map.of(), ""), new ViolationCollector(""));
  }

  private InventoryDraft draftMerge(InventoryForm form, String root, Scope scope) {
    return draftMerge(form, new ViolationCollector(root), root, scope);
  }

  private InventoryDraft draftMerge(
      InventoryForm form, ViolationCollector violationCollector, String root, Scope scope) {
    DeclaredInventory declared =
        InventoryDocumentValidator.read(
            withCloudRegions(withKeptFields(form)),
            stored.inventory(),
            keepSuspensions,
            violationCollector);
    violationCollector.throwIfInvalid();
    DeclaredInventory after = stored.inventory().mergeWith(declared, scope);
    InventoryDraft draft =
        new InventoryDraft(stored.inventory(), after, InventoryDraft.pathsOf(declared), root);
    return validateDraft(draft, violationCollector);
  }

  private InventoryForm withKeptFields(InventoryForm form) {
    List<ClusterForm> clusters = form.clusters();
    return clusters == null
        ? form
        : new InventoryForm(
            form.regions(),
            clusters.stream().map(this::withStoredPatroni).map(this::withGroupQuorum).toList());
  }

  /** In a group, a new cluster requires two instances by default. */
  @SuppressWarnings("NullAway") // validation reports null entries
  private ClusterForm withGroupQuorum(ClusterForm form) {
    if (!inGroup
        || form == null
        || form.name() == null
        || stored.inventory().cluster(form.name()).isPresent()) {
      return form;
    }
    PolicyForm policy = requireNonNullElse(form.policy(), PolicyForm.EMPTY);
    return policy.observersRequired() == null
        ? form.withPolicy(policy.with(PolicyField.OBSERVERS_REQUIRED, GROUP_QUORUM))
        : form;
  }

  /** Keeps an omitted Patroni address, because clients cannot read it back in full. */
  @SuppressWarnings("NullAway") // validation reports null entries
  private ClusterForm withStoredPatroni(ClusterForm form) {
    if (form == null || form.patroni() != null || form.name() == null) {
      return form;
    }
    Optional<PatroniApi> api =
        stored.inventory().cluster(form.name()).map(DeclaredCluster::patroni);
    return form.withPatroni(api.map(PatroniApi::displayAddress).orElse(null));
  }

  /** Adds well-known cloud regions that the nodes use and that do not exist yet. */
  private InventoryForm withCloudRegions(InventoryForm form) {
    List<RegionForm> submittedRegions = requireNonNullElse(form.regions(), List.of());
    List<RegionForm> cloudRegions =
        nodeForms(form)
            .map(NodeForm::region)
            .filter(Objects::nonNull)
            .distinct()
            .filter(code -> stored.inventory().region(code).isEmpty())
            .filter(code ->
                submittedRegions.stream().noneMatch(it -> it != null && code.equals(it.code())))
            .flatMap(code -> CloudRegions.of(code).stream())
            .toList();
    return cloudRegions.isEmpty()
        ? form
        : new InventoryForm(
            Stream.concat(submittedRegions.stream(), cloudRegions.stream()).toList(),
            form.clusters());
  }

  private static Stream<NodeForm> nodeForms(InventoryForm form) {
    return requireNonNullElse(form.clusters(), List.<ClusterForm>of()).stream()
        .filter(cluster -> cluster != null && cluster.nodes() != null)
        .flatMap(cluster -> requireNonNullElse(cluster.nodes(), List.<NodeForm>of()).stream())
        .filter(Objects::nonNull);
  }

  private static InventoryDraft validateDraft(
      InventoryDraft draft, ViolationCollector violationCollector) {
    new InventoryConsistencyValidator(draft, violationCollector).validate();
    violationCollector.throwIfAny();
    return draft;
  }

  private static Scope scope(InventoryForm form, boolean prune) {
    if (!prune) {
      return KEEP_ALL;
    }
    Set<String> clustersWithNodes = new HashSet<>();
    for (ClusterForm cluster : requireNonNullElse(form.clusters(), List.<ClusterForm>of())) {
      if (cluster != null && cluster.name() != null && cluster.nodes() != null) {
        clustersWithNodes.add(cluster.name());
      }
    }
    return new Scope(form.regions() != null, form.clusters() != null, clustersWithNodes);
  }

  private static InventoryForm wrapRegion(RegionForm form) {
    return new InventoryForm(List.of(form), null);
  }

  private static InventoryForm wrapCluster(ClusterForm form) {
    return new InventoryForm(null, List.of(form));
  }

  /** Wraps one node in a document for its unchanged cluster. */
  private InventoryForm wrapNode(String cluster, NodeForm node) {
    DeclaredCluster current = stored.cluster(cluster);
    PolicyForm policy = PolicyForm.of(current.policy());
    return wrapCluster(current.formWith(policy, current.paused(), List.of(node)));
  }

  private static RegionForm withName(RegionForm form, String code) {
    requireSameName("code", form.code(), code);
    return new RegionForm(
        code, form.name(), form.latitude(), form.longitude(), form.failureDomain(), form.tags());
  }

  /** The body may omit the name that is in the URL, but must not contradict it. */
  private static void requireSameName(String field, @Nullable String bodyName, String urlName) {
    if (bodyName != null && !bodyName.equals(urlName)) {
      throw new InvalidInputException(
          field,
          "cannot be changed: it is " + urlName + " in the URL, but " + bodyName + " in the body");
    }
  }
}
