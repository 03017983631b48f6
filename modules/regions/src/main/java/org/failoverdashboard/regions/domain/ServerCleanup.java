package org.failoverdashboard.regions.domain;

import java.util.List;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.EditPlan.EffectKind;

/**
 * What is removed from the server of a deleted node.
 *
 * @param list whether it has a managed {@code synchronous_standby_names}
 * @param slots the slot copies to drop
 * @param keepsSlots whether an inactive slot stays, which still needs its size limit
 */
public record ServerCleanup(
    String cluster, DeclaredNode node, boolean list, List<String> slots, boolean keepsSlots) {
  public ServerCleanup {
    slots = List.copyOf(slots);
  }

  /** Describes what stays on a server that was not cleaned up, and how to remove it. */
  public static Effect leftover(String cluster, DeclaredNode node, String cause) {
    return new Effect(
        cluster,
        EffectKind.LEFTOVER,
        "%s keeps any managed synchronous_standby_names and slot copies, because %s. Remove them later with 'failover release --host %s'. Without SSH access, run ALTER SYSTEM RESET synchronous_standby_names there, reload, and drop its inactive slots."
            .formatted(node.name(), cause, node.address()));
  }
}
