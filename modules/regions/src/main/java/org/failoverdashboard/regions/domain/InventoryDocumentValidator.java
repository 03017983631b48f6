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
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;

/**
 * Validates an inventory document's fields, unique names and single primaries. {@link
 * InventoryConsistencyValidator} validates its references to the rest of the inventory.
 */
final class InventoryDocumentValidator {
  private static final double MOST_NORTH = 90;
  private static final double MOST_EAST = 180;
  private static final int MOST_TAGS = 16;
  private static final Pattern TAG = Pattern.compile("[a-z0-9_:.-]{1,40}");
  private static final String TAG_RULE =
      "must be 1 to 40 lower-case letters, digits or any of - _ : . such as team:payments";

  private InventoryDocumentValidator() {}

  /**
   * @param keepSuspensions whether an omitted {@code paused} or {@code maintenance} keeps its
   *     stored value
   */
  static DeclaredInventory read(
      InventoryForm form,
      DeclaredInventory stored,
      boolean keepSuspensions,
      ViolationCollector violationCollector) {
    FieldValidator fieldValidator = new FieldValidator(violationCollector, "");
    List<DeclaredRegion> regions =
        each(fieldValidator, "regions", form.regions(), InventoryDocumentValidator::region);
    unique(fieldValidator, "regions", "code", regions.stream().map(DeclaredRegion::code).toList());
    List<DeclaredCluster> clusters =
        each(
            fieldValidator,
            "clusters",
            form.clusters(),
            (cluster, at) -> cluster(cluster, stored, keepSuspensions, at));
    unique(
        fieldValidator, "clusters", "name", clusters.stream().map(DeclaredCluster::name).toList());
    return new DeclaredInventory(regions, clusters);
  }

  private static DeclaredRegion region(RegionForm form, FieldValidator fieldValidator) {
    String code = fieldValidator.name("code", form.code());
    boolean unplaced = form.latitude() == null && form.longitude() == null;
    RegionForm place = unplaced ? CloudRegions.of(code).orElse(form) : form;
    return new DeclaredRegion(
        code,
        fieldValidator.text("name", form.name() == null ? place.name() : form.name(), code),
        fieldValidator.degrees("latitude", place.latitude(), MOST_NORTH),
        fieldValidator.degrees("longitude", place.longitude(), MOST_EAST),
        fieldValidator.text("failure_domain", form.failureDomain(), code),
        tags(form.tags(), fieldValidator));
  }

  private static DeclaredCluster cluster(
      ClusterForm form,
      DeclaredInventory stored,
      boolean keepSuspensions,
      FieldValidator fieldValidator) {
    String name = fieldValidator.name("name", form.name());
    Optional<DeclaredCluster> kept = keepSuspensions ? stored.cluster(name) : Optional.empty();
    List<DeclaredNode> nodes =
        each(fieldValidator, "nodes", form.nodes(), (node, at) -> node(node, kept, at));
    unique(fieldValidator, "nodes", "name", nodes.stream().map(DeclaredNode::name).toList());
    onePrimary(fieldValidator, nodes);
    // Omitting these fields must not change them on an existing cluster.
    Policy defaults =
        stored
            .cluster(name)
            .map(it ->
                it.policy()
                    .profile()
                    .applyTo(Policy.DEFAULT)
                    .with(PolicyField.SYNCHRONOUS_GOAL, it.policy().synchronousGoal())
                    .with(PolicyField.ON_NO_STANDBY, it.policy().onNoStandby())
                    .with(PolicyField.PRESERVE_LOGICAL_SLOTS, it.policy().preserveLogicalSlots())
                    .with(PolicyField.WAL_RETENTION_BYTES, it.policy().walRetentionBytes()))
            .orElse(Policy.DEFAULT);
    return new DeclaredCluster(
        name,
        PolicyValidator.read(form.policy(), defaults, fieldValidator.at("policy")),
        requireNonNullElse(form.paused(), kept.filter(DeclaredCluster::paused).isPresent()),
        tags(form.tags(), fieldValidator),
        patroni(form.patroni(), fieldValidator),
        nodes,
        RoutingValidator.read(
            form.poolers(),
            form.dns(),
            stored.cluster(name).map(DeclaredCluster::clients).orElse(DeclaredRouting.NONE),
            fieldValidator),
        cloudNativePg(form, stored.cluster(name), fieldValidator));
  }

  private static DeclaredNode node(
      NodeForm form, Optional<DeclaredCluster> kept, FieldValidator fieldValidator) {
    DeclaredNode node = NodeValidator.read(form, fieldValidator);
    boolean inMaintenance =
        kept.flatMap(it -> it.node(node.name())).filter(DeclaredNode::maintenance).isPresent();
    return node.withMaintenance(requireNonNullElse(form.maintenance(), inMaintenance));
  }

  /** Sorts the tags, so that reordering them is not a change. */
  private static List<String> tags(
      @Nullable List<@Nullable String> declared, FieldValidator fieldValidator) {
    List<@Nullable String> given = requireNonNullElse(declared, List.of());
    if (given.size() > MOST_TAGS) {
      fieldValidator.reject(
          "tags", "must have at most " + MOST_TAGS + " entries, but has " + given.size());
    }
    SortedSet<String> tags = new TreeSet<>();
    for (int i = 0; i < given.size(); i++) {
      String field = "tags[" + i + "]";
      String tag = fieldValidator.matching(field, given.get(i), TAG, TAG_RULE);
      if (!tags.add(tag) && !tag.isEmpty()) {
        fieldValidator.reject(field, tag + " is listed twice; remove one entry");
      }
    }
    return List.copyOf(tags);
  }

  private static @Nullable PatroniApi patroni(
      @Nullable String text, FieldValidator fieldValidator) {
    if (text == null || text.isBlank()) {
      return null;
    }
    Optional<PatroniApi> api = PatroniApi.parse(text);
    if (api.isEmpty()) {
      fieldValidator.reject("patroni", PatroniApi.FORM);
    }
    return api.orElse(null);
  }

  private static @Nullable CloudNativePgRef cloudNativePg(
      ClusterForm form, Optional<DeclaredCluster> stored, FieldValidator fieldValidator) {
    String text = form.cloudnativepg();
    Optional<CloudNativePgRef> resource =
        text == null ? stored.map(DeclaredCluster::cloudNativePg) : CloudNativePgRef.parse(text);
    if (resource.isEmpty() && text != null && !text.isBlank()) {
      fieldValidator.reject("cloudnativepg", CloudNativePgRef.FORM);
    }
    if (resource.isPresent() && form.patroni() != null && !form.patroni().isBlank()) {
      fieldValidator.reject(
          "cloudnativepg", "cannot be combined with patroni; set one of them to an empty string");
    }
    return resource.orElse(null);
  }

  private static void onePrimary(FieldValidator fieldValidator, List<DeclaredNode> nodes) {
    String first = null;
    for (int i = 0; i < nodes.size(); i++) {
      DeclaredNode node = nodes.get(i);
      if (!node.primary()) {
        continue;
      }
      if (first != null) {
        fieldValidator.reject(
            "nodes[" + i + "].role",
            "a cluster can have only one primary, and "
                + first
                + " already has that role; make this node a standby");
      } else {
        first = node.name();
      }
    }
  }

  private static void unique(
      FieldValidator fieldValidator, String list, String field, List<String> names) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!name.isEmpty() && !seen.add(name)) {
        fieldValidator.reject(
            list + "[" + i + "]." + field, name + " is listed twice; names must be unique");
      }
    }
  }

  static <F, D> List<D> each(
      FieldValidator fieldValidator,
      String list,
      @Nullable List<@Nullable F> forms,
      BiFunction<F, FieldValidator, D> read) {
    List<D> all = new ArrayList<>();
    if (forms == null) {
      return all;
    }
    for (int i = 0; i < forms.size(); i++) {
      F form = forms.get(i);
      String field = list + "[" + i + "]";
      if (form == null) {
        fieldValidator.reject(field, "is empty; complete or remove the entry");
      } else {
        all.add(read.apply(form, fieldValidator.at(field)));
      }
    }
    return all;
  }
}
