package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The synchronous commit settings of a primary, as last observed.
 *
 * @param standbyNames its {@code synchronous_standby_names}
 * @param level its {@code synchronous_commit}; empty if it was never observed, or {@link
 *     #RECENTLY_CHANGED}
 * @param receivers the {@code application_name} of each connected receiver, including duplicates
 * @param names the {@code application_name} of each node, where known
 * @param exempt the roles, databases and subscriptions whose commits do not wait for a standby to
 *     flush, named as in {@code ALTER}
 */
public record SynchronousCommitConfig(
    String standbyNames,
    String level,
    List<String> receivers,
    Map<NodeId, String> names,
    List<String> exempt) {
  /** The settings changed recently, so the synchronous standbys may lack earlier commits. */
  public static final String RECENTLY_CHANGED = "lately";

  /** The level in an emergency failover, if another instance may have changed the settings. */
  public static final String POSSIBLY_OUTDATED = "outdated";

  /** The primary was never seen. */
  public static final SynchronousCommitConfig UNKNOWN =
      new SynchronousCommitConfig("", "", List.of());

  public SynchronousCommitConfig {
    receivers = List.copyOf(receivers);
    names = Map.copyOf(names);
    exempt = List.copyOf(exempt);
  }

  /** Creates settings with no exemptions, in which every receiver uses its node's name. */
  public SynchronousCommitConfig(String standbyNames, String level, List<String> receivers) {
    this(standbyNames, level, receivers, Map.of(), List.of());
  }

  /** Returns the exemptions whose commits are acknowledged even when no standby responds. */
  public List<String> asynchronousExemptions() {
    return ServerSettingsSql.asynchronousOwners(exempt);
  }

  /** Returns the standby list if it includes the lease gate. */
  public Optional<GatedList> gatedList() {
    return GatedList.parse(standbyNames);
  }

  /** Returns the node's {@code application_name}, or its inventory name if that is unknown. */
  public String nameOf(Node node) {
    return names.getOrDefault(node.id(), node.name());
  }
}
