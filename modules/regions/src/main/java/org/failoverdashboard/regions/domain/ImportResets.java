package org.failoverdashboard.regions.domain;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.jspecify.annotations.Nullable;

/** Finds the values that an import resets because its document omits them. */
public final class ImportResets {
  private static final JsonMapper JSON = new JsonMapper();

  /** These report a new secret. Omitting a node's or Patroni's password keeps it. */
  private static final Set<String> SECRET_FIELDS =
      Set.of(
          "password",
          "password_reference",
          "password_stored",
          "patroni_password",
          "client_secrets");

  private ImportResets() {}

  /**
   * Returns the draft's changes with the resets marked. The poolers and the DNS settings each
   * change as one field, so a reset within them gets an additional entry, such as {@code dns.ttl}.
   */
  public static List<InventoryChange> mark(InventoryDraft draft, InventoryForm document) {
    JsonNode documentTree = JSON.valueToTree(document);
    return draft.changes().stream()
        .map(change -> {
          String documentPath = draft.paths().get(change.what().word() + " " + change.name());
          return documentPath == null || change.action() != Action.CHANGED
              ? change
              : markResets(change, resolvePath(documentTree, documentPath));
        })
        .toList();
  }

  private static InventoryChange markResets(InventoryChange change, JsonNode submitted) {
    List<FieldChange> fields = new ArrayList<>();
    for (FieldChange field : change.changes()) {
      JsonNode submittedValue = resolvePath(submitted, field.field());
      boolean resetToDefault =
          (submittedValue.isNull() || submittedValue.isMissingNode())
              && !SECRET_FIELDS.contains(field.field())
              && change.changes().stream().noneMatch(other -> isDerivedFrom(field, other));
      fields.add(new FieldChange(field.field(), field.from(), field.to(), resetToDefault));
      fields.addAll(findNestedResets(field.field(), field.from(), field.to(), submittedValue));
    }
    return new InventoryChange(change.what(), change.name(), change.action(), fields);
  }

  /** Whether a field had no value of its own and only follows the change of another. */
  private static boolean isDerivedFrom(FieldChange field, FieldChange other) {
    if (other.field().equals("policy.profile")) {
      TimingProfile previousProfile = TimingProfile.of(String.valueOf(other.from()));
      return previousProfile != null
          && previousProfile.delays().entrySet().stream()
              .anyMatch(delay ->
                  field.field().equals("policy." + delay.getKey().key())
                      && delay.getValue().equals(field.from()));
    }
    return field.field().equals("replication_" + other.field())
        && Objects.equals(field.from(), other.from());
  }

  private static List<FieldChange> findNestedResets(
      String path, @Nullable Object from, @Nullable Object to, JsonNode submitted) {
    List<FieldChange> resets = new ArrayList<>();
    if (from instanceof Map<?, ?> oldMap && to instanceof Map<?, ?> newMap) {
      oldMap.forEach((key, value) -> {
        if (!Objects.equals(value, newMap.get(key)) && !specifiesField(submitted, key.toString())) {
          resets.add(new FieldChange(path + "." + key, value, newMap.get(key), true));
        }
      });
    } else if (from instanceof List<?> before && to instanceof List<?> after) {
      for (int i = 0; i < after.size(); i++) {
        resets.addAll(
            findNestedResets(
                path + "[" + i + "]",
                findPreviousPooler(after.get(i), before, after),
                after.get(i),
                submitted.path(i)));
      }
    }
    return resets;
  }

  /** A secret has three alternative fields, and each replaces the others. */
  private static boolean specifiesField(JsonNode submitted, String field) {
    String baseName = field.replaceFirst("_(reference|stored)$", "");
    return Stream.of(baseName, baseName + "_reference", baseName + "_stored")
        .anyMatch(submitted::hasNonNull);
  }

  /** Poolers have no names. Matches one by its address, or by its host if its port has changed. */
  private static @Nullable Object findPreviousPooler(Object pooler, List<?> before, List<?> after) {
    return Stream.<Object>concat(
            before.stream().filter(oldPooler -> matchOnKeys(oldPooler, pooler, "host", "port")),
            before.stream()
                .filter(oldPooler -> matchOnKeys(oldPooler, pooler, "host"))
                .filter(oldPooler ->
                    after.stream().noneMatch(it -> matchOnKeys(oldPooler, it, "host", "port"))))
        .findFirst()
        .orElse(null);
  }

  private static boolean matchOnKeys(Object first, Object other, String... keys) {
    return first instanceof Map<?, ?> firstMap
        && other instanceof Map<?, ?> otherMap
        && Stream.of(keys).allMatch(key -> Objects.equals(firstMap.get(key), otherMap.get(key)));
  }

  /** Resolves a path such as {@code clusters[0].nodes[1].} or {@code policy.home}. */
  private static JsonNode resolvePath(JsonNode tree, String path) {
    return tree.at("/" + String.join("/", path.split("[.\\[\\]]+")));
  }
}
