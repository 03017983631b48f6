package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.failoverdashboard.common.postgres.WalSlotCopy;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.EditPlan.EffectKind;
import org.failoverdashboard.regions.domain.ServerReport.Slot;
import org.failoverdashboard.regions.domain.ServerSurvey.NodeName;
import org.failoverdashboard.regions.domain.ServerSurvey.ServerIndex;
import org.jspecify.annotations.Nullable;

/** Decides what is removed from the servers that leave the inventory, and what stays on them. */
final class CleanupRules {
  private static final Pattern LOGICAL_COPY = Pattern.compile("failover_copy_[0-9a-f]{32}");

  private final ClusterChange change;
  private final ServerSurvey survey;
  private final List<ServerCleanup> cleanups = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();

  /** Orders the primary first, because the standbys need their lists for as long as it has one. */
  CleanupRules(ClusterChange change, ServerSurvey survey, ServerIndex index) {
    this.change = change;
    this.survey = survey;
    change.removedNodes().stream()
        .filter(node -> survey.successor(change, node, index).isEmpty())
        .sorted(Comparator.comparing(node -> !node.primary()))
        .forEach(this::plan);
  }

  List<ServerCleanup> cleanups() {
    return cleanups;
  }

  List<Effect> effects() {
    return effects;
  }

  private void plan(DeclaredNode node) {
    boolean ours = survey.ours().contains(change.name());
    ServerReport server = survey.before(change, node).orElse(null);
    if (server == null) {
      if (mayHaveOurSettings()) {
        effects.add(ServerCleanup.leftover(change.name(), node, "it does not respond"));
      }
    } else if (ours) {
      planCleanup(node, server);
    } else if (server.hasManagedList()) {
      effects.add(
          ServerCleanup.leftover(
              change.name(), node, "this installation is not known to manage the cluster"));
    }
  }

  private boolean mayHaveOurSettings() {
    DeclaredCluster cluster = Objects.requireNonNull(change.before());
    return !cluster.isManagedElsewhere()
        && (cluster.policy().managesSynchronousStandbys()
            || cluster.nodes().stream().anyMatch(it -> !slotOf(it).isEmpty()));
  }

  private void planCleanup(DeclaredNode node, ServerReport server) {
    List<String> copies = new ArrayList<>();
    boolean keepsSlots = false;
    for (Slot slot : server.slots()) {
      DeclaredNode owner = slot.logical() ? null : ownerOf(slot);
      boolean consumerCopy =
          LOGICAL_COPY.matcher(slot.name()).matches() || WalSlotCopy.isCopy(slot.name());
      if (slot.active() || (owner == null && !consumerCopy)) {
        continue;
      }
      if (owner == null || isCopy(slot, owner, node)) {
        copies.add(slot.name());
      } else {
        keepsSlots = true;
        add(
            EffectKind.LEFTOVER,
            "%1$s keeps the inactive slot %2$s, because %3$s may need it. It retains WAL. If it is not needed, run SELECT pg_drop_replication_slot('%2$s') on %1$s."
                .formatted(node.name(), slot.name(), owner.name()));
      }
    }
    cleanups.add(
        new ServerCleanup(change.name(), node, server.hasManagedList(), copies, keepsSlots));
    if (server.hasManagedList()) {
      add(
          EffectKind.SERVERS,
          "The managed synchronous_standby_names is removed from %s.".formatted(node.name()));
    }
    if (server.hasManagedList() && !server.inRecovery()) {
      add(
          EffectKind.DURABILITY,
          "Commits on %s stop waiting for the managed standbys.".formatted(node.name()));
    }
    if (!copies.isEmpty()) {
      add(
          EffectKind.SERVERS,
          "These slot copies are dropped on %s: %s."
              .formatted(node.name(), String.join(", ", copies)));
    }
    if (server.isFenced()) {
      add(
          EffectKind.LEFTOVER,
          "%s stays fenced, because it is a former primary. Rebuild it as a standby, or shut it down."
              .formatted(node.name()));
    }
  }

  /** A standby that does not stream keeps its slot wherever it may return to. */
  private boolean isCopy(Slot slot, DeclaredNode owner, DeclaredNode host) {
    boolean usedElsewhere =
        change.nodesBefore().stream()
            .flatMap(it -> survey.before(change, it).stream())
            .flatMap(it -> it.slots().stream())
            .anyMatch(it -> it.active() && it.name().equals(slot.name()));
    return !slot.awaited() && (usedElsewhere || owner.primary() || owner.equals(host));
  }

  /** A promoted node may share its former slot name with a standby, which then takes precedence. */
  private @Nullable DeclaredNode ownerOf(Slot slot) {
    return change.nodesBefore().stream()
        .filter(it -> slotOf(it).equals(slot.name()))
        .min(Comparator.comparing(DeclaredNode::primary))
        .orElse(null);
  }

  private String slotOf(DeclaredNode node) {
    return survey
        .before(change, node)
        .map(ServerReport::ownSlot)
        .filter(it -> !it.isEmpty())
        .orElse(survey.slotNames().getOrDefault(new NodeName(change.name(), node.name()), ""));
  }

  private void add(EffectKind kind, String text) {
    effects.add(new Effect(change.name(), kind, text));
  }
}
