package org.failoverdashboard.regions.domain;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.failoverdashboard.regions.api.edits.CloudRegions;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.jspecify.annotations.Nullable;

/**
 * Validates an inventory document's fields, unique names and single primaries. {@link
 * InventoryConsistencyValidator} validates its references to the rest of the inventory.
 */
final class InventoryDocumentValidator {
  private static final double MAX_LATITUDE = 90;
  private static final double MAX_LONGITUDE = 180;
  private static final int MAX_TAGS = 16;
  private static final Pattern TAG_PATTERN = Pattern.compile("[a-z0-9_:.-]{1,40}");
  private static final String TAG_RULE =
      "must be 1 to 40 lower-case letters, digits or any of - _ : . such as team:payments";

  private InventoryDocumentValidator() {}

  /**
   * @param keepSuspensions whether a pause or maintenance continues even if the document ends it
   */
  static DeclaredInventory read(
      InventoryForm form,
      DeclaredInventory stored,
      boolean keepSuspensions,
      ViolationCollector violationCollector) {
    FieldValidator fieldValidator = new FieldValidator(violationCollector, "");
    List<DeclaredRegion> regions =
        readAll(fieldValidator, "regions", form.regions(), InventoryDocumentValidator::readRegion);
    checkUniqueNames(
        fieldValidator, "regions", "code", regions.stream().map(DeclaredRegion::code).toList());
    List<DeclaredCluster> clusters =
        readAll(
            fieldValidator,
            "clusters",
            form.clusters(),
            (cluster, validator) -> readCluster(cluster, stored, keepSuspensions, validator));
    checkUniqueNames(
        fieldValidator, "clusters", "name", clusters.stream().map(DeclaredCluster::name).toList());
    return new DeclaredInventory(regions, clusters);
  }

  private static DeclaredRegion readRegion(RegionForm form, FieldValidator fieldValidator) {
    String regionCode = fieldValidator.validateName("code", form.code());
    boolean noCoordinates = form.latitude() == null && form.longitude() == null;
    RegionForm locatedRegion = noCoordinates ? CloudRegions.of(regionCode).orElse(form) : form;
    return new DeclaredRegion(
        regionCode,
        fieldValidator.validateText(
            "name", form.name() == null ? locatedRegion.name() : form.name(), regionCode),
        fieldValidator.validateDegrees("latitude", locatedRegion.latitude(), MAX_LATITUDE),
        fieldValidator.validateDegrees("longitude", locatedRegion.longitude(), MAX_LONGITUDE),
        fieldValidator.validateText("failure_domain", form.failureDomain(), regionCode),
        readTags(form.tags(), fieldValidator));
  }

  private static DeclaredCluster readCluster(
      ClusterForm form,
      DeclaredInventory stored,
      boolean keepSuspensions,
      FieldValidator fieldValidator) {
    String clusterName = fieldValidator.validateName("name", form.name());
    Optional<DeclaredCluster> storedCluster = stored.cluster(clusterName);
    List<DeclaredNode> nodes =
        readAll(
            fieldValidator,
            "nodes",
            form.nodes(),
            (node, validator) -> readNode(node, storedCluster, keepSuspensions, validator));
    checkUniqueNames(
        fieldValidator, "nodes", "name", nodes.stream().map(DeclaredNode::name).toList());
    checkSinglePrimary(fieldValidator, nodes);
    return new DeclaredCluster(
        clusterName,
        readPolicy(form.policy(), storedCluster, fieldValidator.nested("policy")),
        isSuspended(
            form.paused(),
            storedCluster.filter(DeclaredCluster::paused).isPresent(),
            keepSuspensions),
        readTags(form.tags(), fieldValidator),
        readPatroni(form.patroni(), fieldValidator),
        nodes,
        RoutingValidator.read(
            form.poolers(),
            form.dns(),
            form.clients(),
            stored.cluster(clusterName).map(DeclaredCluster::clients).orElse(DeclaredRouting.NONE),
            fieldValidator),
        readCloudNativePg(form, stored.cluster(clusterName), fieldValidator));
  }

  private static Policy readPolicy(
      @Nullable PolicyForm form,
      Optional<DeclaredCluster> storedCluster,
      FieldValidator fieldValidator) {
    if (storedCluster.isEmpty()) {
      return PolicyValidator.read(form, Policy.DEFAULT, fieldValidator);
    }
    Policy stored = storedCluster.get().policy();
    Policy defaults = defaultsFor(stored);
    SynchronousGoal goal = form == null ? null : SynchronousGoal.of(form.synchronousGoal());
    // An enforced limit is part of its goal, and is kept with it.
    if (stored.enforcesLossLimit() && (goal == null || goal == stored.synchronousGoal())) {
      defaults = defaults.with(PolicyField.MAX_LOSS_BYTES, stored.maxLossBytes());
    }
    Policy policy = PolicyValidator.read(form, defaults, fieldValidator);
    PolicyValidator.checkLimitEndsWithItsGoal(stored, policy, fieldValidator);
    return policy;
  }

  /** Omitting a field must neither change an existing cluster's servers nor remove a safeguard. */
  private static Policy defaultsFor(Policy stored) {
    return stored
        .profile()
        .applyTo(Policy.DEFAULT)
        .with(PolicyField.SYNCHRONOUS_GOAL, stored.synchronousGoal())
        .with(PolicyField.ON_NO_STANDBY, stored.onNoStandby())
        .with(PolicyField.PRESERVE_LOGICAL_SLOTS, stored.preserveLogicalSlots())
        .with(PolicyField.WAL_RETENTION_BYTES, stored.walRetentionBytes())
        .with(PolicyField.SLOT_LIMIT_BYTES, stored.slotLimitBytes())
        .with(PolicyField.AUTOMATIC_FAILOVER, stored.automaticFailover())
        .with(PolicyField.OTHER_DOMAINS, stored.otherDomains())
        .with(PolicyField.APPROVAL_REQUIRED, stored.approvalRequired())
        .with(PolicyField.OBSERVERS_REQUIRED, stored.observersRequired());
  }

  private static boolean isSuspended(@Nullable Boolean submitted, boolean stored, boolean keep) {
    return requireNonNullElse(submitted, stored) || (stored && keep);
  }

  private static DeclaredNode readNode(
      NodeForm form,
      Optional<DeclaredCluster> storedCluster,
      boolean keepSuspensions,
      FieldValidator fieldValidator) {
    Optional<DeclaredNode> stored =
        storedCluster.flatMap(it -> it.node(requireNonNullElse(form.name(), "")));
    return NodeValidator.read(
            form, stored.map(DeclaredNode::promotion).orElse(Promotion.ALLOWED), fieldValidator)
        .withMaintenance(
            isSuspended(
                form.maintenance(),
                stored.filter(DeclaredNode::maintenance).isPresent(),
                keepSuspensions));
  }

  /** Sorts the tags, so that reordering them is not a change. */
  private static List<String> readTags(
      @Nullable List<@Nullable String> submitted, FieldValidator fieldValidator) {
    List<@Nullable String> submittedTags = requireNonNullElse(submitted, List.of());
    if (submittedTags.size() > MAX_TAGS) {
      fieldValidator.reject(
          "tags", "must have at most " + MAX_TAGS + " entries, but has " + submittedTags.size());
    }
    SortedSet<String> tags = new TreeSet<>();
    for (int i = 0; i < submittedTags.size(); i++) {
      String fieldPath = "tags[" + i + "]";
      String tag =
          fieldValidator.validatePattern(fieldPath, submittedTags.get(i), TAG_PATTERN, TAG_RULE);
      if (!tags.add(tag) && !tag.isEmpty()) {
        fieldValidator.reject(fieldPath, tag + " is listed twice; remove one entry");
      }
    }
    return List.copyOf(tags);
  }

  private static @Nullable PatroniApi readPatroni(
      @Nullable String text, FieldValidator fieldValidator) {
    if (text == null || text.isBlank()) {
      return null;
    }
    Optional<PatroniApi> api = PatroniApi.parse(text);
    if (api.isEmpty()) {
      fieldValidator.reject("patroni", PatroniApi.FORMAT_MESSAGE);
    }
    return api.orElse(null);
  }

  private static @Nullable CloudNativePgRef readCloudNativePg(
      ClusterForm form, Optional<DeclaredCluster> stored, FieldValidator fieldValidator) {
    String text = form.cloudnativepg();
    Optional<CloudNativePgRef> resourceRef =
        text == null ? stored.map(DeclaredCluster::cloudNativePg) : CloudNativePgRef.parse(text);
    if (resourceRef.isEmpty() && text != null && !text.isBlank()) {
      fieldValidator.reject("cloudnativepg", CloudNativePgRef.FORMAT_MESSAGE);
    }
    if (resourceRef.isPresent() && form.patroni() != null && !form.patroni().isBlank()) {
      fieldValidator.reject(
          "cloudnativepg", "cannot be combined with patroni; set one of them to an empty string");
    }
    return resourceRef.orElse(null);
  }

  private static void checkSinglePrimary(FieldValidator fieldValidator, List<DeclaredNode> nodes) {
    String firstPrimaryName = null;
    for (int i = 0; i < nodes.size(); i++) {
      DeclaredNode node = nodes.get(i);
      if (node.primary() && firstPrimaryName != null) {
        fieldValidator.reject(
            "nodes[" + i + "].role",
            "a cluster can have only one primary, and "
                + firstPrimaryName
                + " already has that role; make this node a standby");
      } else if (node.primary()) {
        firstPrimaryName = node.name();
      }
    }
  }

  private static void checkUniqueNames(
      FieldValidator fieldValidator, String list, String field, List<String> names) {
    Set<String> seenNames = new HashSet<>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!name.isEmpty() && !seenNames.add(name)) {
        fieldValidator.reject(
            list + "[" + i + "]." + field, name + " is listed twice; names must be unique");
      }
    }
  }

  static <F, D> List<D> readAll(
      FieldValidator fieldValidator,
      String list,
      @Nullable List<@Nullable F> forms,
      BiFunction<F, FieldValidator, D> reader) {
    List<D> results = new ArrayList<>();
    if (forms == null) {
      return results;
    }
    for (int i = 0; i < forms.size(); i++) {
      F form = forms.get(i);
      String fieldPath = list + "[" + i + "]";
      if (form == null) {
        fieldValidator.reject(fieldPath, "is empty; complete or remove the entry");
      } else {
        results.add(reader.apply(form, fieldValidator.nested(fieldPath)));
      }
    }
    return results;
  }
}
