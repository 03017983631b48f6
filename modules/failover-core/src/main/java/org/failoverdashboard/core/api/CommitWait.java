package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * What the old primary's commits waited for before they were acknowledged, as last seen.
 *
 * @param standbyNames its setting {@code synchronous_standby_names}
 * @param level its setting {@code synchronous_commit}; empty when it was never seen, and {@link
 *     #LATELY} where its standbys may lack what it acknowledged before it waited for them
 * @param receivers the {@code application_name} of every receiver it had, repeated ones repeated
 * @param names under which each node's receiver reports, where that is known
 * @param exempt those whose commits do not wait for a standby's disk all the same, as {@code ALTER}
 *     names them
 */
public record CommitWait(
    String standbyNames,
    String level,
    List<String> receivers,
    Map<NodeId, String> names,
    List<String> exempt) {
  /** Its commits have not waited as they do for long enough to tell who holds the earlier ones. */
  public static final String LATELY = "lately";

  /** The primary was never seen. */
  public static final CommitWait UNKNOWN = new CommitWait("", "", List.of());

  public CommitWait {
    receivers = List.copyOf(receivers);
    names = Map.copyOf(names);
    exempt = List.copyOf(exempt);
  }

  /** Where every receiver reports under its node's name, and nobody is exempt. */
  public CommitWait(String standbyNames, String level, List<String> receivers) {
    this(standbyNames, level, receivers, Map.of(), List.of());
  }

  /** Those of the exempt who are acknowledged also while no standby answers. */
  public List<String> waitingForNobody() {
    return ServerSettings.waitingForNobody(exempt);
  }

  /** The name under which a node's receiver reports; the inventory's where it is not known. */
  public String nameOf(Node node) {
    return names.getOrDefault(node.id(), node.name());
  }
}
