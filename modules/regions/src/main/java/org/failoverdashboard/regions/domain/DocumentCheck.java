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
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Validates an inventory document's fields, unique names and single primaries. {@link WholeCheck}
 * validates its references to the rest of the inventory.
 */
final class DocumentCheck {
  private static final double MOST_NORTH = 90;
  private static final double MOST_EAST = 180;
  private static final int MOST_TAGS = 16;
  private static final Pattern TAG = Pattern.compile("[a-z0-9_:.-]{1,40}");
  private static final String TAG_RULE =
      "must be 1 to 40 lower-case letters, digits or any of - _ : . such as team:payments";

  private DocumentCheck() {}

  static DeclaredInventory read(InventoryForm form, DeclaredInventory stored, Findings findings) {
    Fields fields = new Fields(findings, "");
    List<DeclaredRegion> regions = each(fields, "regions", form.regions(), DocumentCheck::region);
    unique(fields, "regions", "code", regions.stream().map(DeclaredRegion::code).toList());
    List<DeclaredCluster> clusters =
        each(fields, "clusters", form.clusters(), (cluster, at) -> cluster(cluster, stored, at));
    unique(fields, "clusters", "name", clusters.stream().map(DeclaredCluster::name).toList());
    return new DeclaredInventory(regions, clusters);
  }

  private static DeclaredRegion region(RegionForm form, Fields fields) {
    String code = fields.name("code", form.code());
    boolean unplaced = form.latitude() == null && form.longitude() == null;
    RegionForm place = unplaced ? CloudRegions.of(code).orElse(form) : form;
    return new DeclaredRegion(
        code,
        fields.text("name", form.name() == null ? place.name() : form.name(), code),
        fields.degrees("latitude", place.latitude(), MOST_NORTH),
        fields.degrees("longitude", place.longitude(), MOST_EAST),
        fields.text("failure_domain", form.failureDomain(), code),
        tags(form.tags(), fields));
  }

  private static DeclaredCluster cluster(
      ClusterForm form, DeclaredInventory stored, Fields fields) {
    String name = fields.name("name", form.name());
    List<DeclaredNode> nodes = each(fields, "nodes", form.nodes(), NodeCheck::read);
    unique(fields, "nodes", "name", nodes.stream().map(DeclaredNode::name).toList());
    onePrimary(fields, nodes);
    // A document that names no profile must not change the timing of an existing cluster.
    Policy defaults =
        stored
            .cluster(name)
            .map(it -> it.policy().profile().applyTo(Policy.DEFAULT))
            .orElse(Policy.DEFAULT);
    return new DeclaredCluster(
        name,
        PolicyCheck.read(form.policy(), defaults, fields.at("policy")),
        Boolean.TRUE.equals(form.paused()),
        tags(form.tags(), fields),
        patroni(form.patroni(), fields),
        nodes);
  }

  /** Sorts the tags, so that reordering them is not a change. */
  private static List<String> tags(@Nullable List<@Nullable String> declared, Fields fields) {
    List<@Nullable String> given = requireNonNullElse(declared, List.of());
    if (given.size() > MOST_TAGS) {
      fields.wrong("tags", "must have at most " + MOST_TAGS + " entries, but has " + given.size());
    }
    SortedSet<String> tags = new TreeSet<>();
    for (int i = 0; i < given.size(); i++) {
      String field = "tags[" + i + "]";
      String tag = fields.matching(field, given.get(i), TAG, TAG_RULE);
      if (!tags.add(tag) && !tag.isEmpty()) {
        fields.wrong(field, tag + " is listed twice; remove one entry");
      }
    }
    return List.copyOf(tags);
  }

  private static @Nullable PatroniApi patroni(@Nullable String text, Fields fields) {
    if (text == null || text.isBlank()) {
      return null;
    }
    Optional<PatroniApi> api = PatroniApi.parse(text);
    if (api.isEmpty()) {
      fields.wrong("patroni", PatroniApi.FORM);
    }
    return api.orElse(null);
  }

  private static void onePrimary(Fields fields, List<DeclaredNode> nodes) {
    String first = null;
    for (int i = 0; i < nodes.size(); i++) {
      DeclaredNode node = nodes.get(i);
      if (!node.primary()) {
        continue;
      }
      if (first != null) {
        fields.wrong(
            "nodes[" + i + "].role",
            "a cluster can have only one primary, and "
                + first
                + " already has that role; make this node a standby");
      } else {
        first = node.name();
      }
    }
  }

  private static void unique(Fields fields, String list, String field, List<String> names) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!name.isEmpty() && !seen.add(name)) {
        fields.wrong(
            list + "[" + i + "]." + field, name + " is listed twice; names must be unique");
      }
    }
  }

  private static <F, D> List<D> each(
      Fields fields,
      String list,
      @Nullable List<@Nullable F> forms,
      BiFunction<F, Fields, D> read) {
    List<D> all = new ArrayList<>();
    if (forms == null) {
      return all;
    }
    for (int i = 0; i < forms.size(); i++) {
      F form = forms.get(i);
      String field = list + "[" + i + "]";
      if (form == null) {
        fields.wrong(field, "is empty; complete or remove the entry");
      } else {
        all.add(read.apply(form, fields.at(field)));
      }
    }
    return all;
  }
}
