package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The effect of an inventory edit on one object.
 *
 * @param name a region code, a cluster or channel name, or {@code cluster/node}
 * @param changes the changed fields; never contains a password
 */
public record InventoryChange(What what, String name, Action action, List<FieldChange> changes) {

  public InventoryChange {
    changes = List.copyOf(changes);
  }

  public enum What {
    REGION,
    CLUSTER,
    NODE,
    /** A notification channel. */
    CHANNEL,
    /** The alert routes. */
    ROUTES;

    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public enum Action {
    CREATED,
    CHANGED,
    DELETED,
    UNCHANGED;

    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param from null if the field was unset
   * @param to null if the field is now unset
   * @param reset whether the field loses its value because an imported document omits it
   */
  public record FieldChange(
      String field, @Nullable Object from, @Nullable Object to, boolean reset) {
    public FieldChange(String field, @Nullable Object from, @Nullable Object to) {
      this(field, from, to, false);
    }
  }
}
