package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import org.failoverdashboard.common.PreviewDigest;

/**
 * What an inventory edit does, or would do.
 *
 * @param changes for an import, also the listed objects that are unchanged
 * @param effects empty if servers, routing and durability stay as they are
 */
public record EditPlan(List<InventoryChange> changes, List<Effect> effects) {
  public EditPlan {
    changes = List.copyOf(changes);
    effects = List.copyOf(effects);
  }

  /** Returns what a deletion leaves on the servers. */
  public List<Effect> leftovers() {
    return effects.stream().filter(it -> it.kind() == EffectKind.LEFTOVER).toList();
  }

  /** Returns the changes without the unchanged objects. */
  public List<InventoryChange> differences() {
    return changes.stream().filter(it -> it.action() != InventoryChange.Action.UNCHANGED).toList();
  }

  /** Returns the digest that binds an edit to this plan. */
  public String digest() {
    return PreviewDigest.of(List.of(differences(), effects));
  }

  /** One consequence of an edit for a cluster. */
  public record Effect(String cluster, EffectKind kind, String text) {}

  public enum EffectKind {
    SERVERS,
    ROUTING,
    DURABILITY,
    /** Something that a deletion cannot remove from a server. */
    LEFTOVER;

    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
