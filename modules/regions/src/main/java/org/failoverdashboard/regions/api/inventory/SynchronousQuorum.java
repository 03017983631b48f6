package org.failoverdashboard.regions.api.inventory;

import java.util.List;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * The recorded guarantee of a managed {@code synchronous_standby_names}. A failover relies on this
 * record, because an instance's last probe of the primary may predate a change.
 *
 * <p>Invariant: unless {@code standbys} is empty, every commit that the primary has acknowledged or
 * can acknowledge on this timeline is on at least one of them. If they are the names of a {@link
 * GatedList}, it is within that list's limit of a distant standby instead.
 *
 * @param revision increases with every change; a failover cannot start from an earlier one
 * @param primary the node that the record describes; null once its list is no longer managed
 * @param standbys sorted node names; empty if a commit may exist only on the primary
 * @param settled whether the primary lists exactly these standbys and no change is in progress
 * @param applied null unless the primary has applied the change that is in progress
 */
public record SynchronousQuorum(
    long revision,
    @Nullable NodeId primary,
    int timeline,
    List<String> standbys,
    boolean settled,
    @Nullable Applied applied) {
  /**
   * The primary's new list. Every acknowledged commit precedes the position, or is on one of these
   * standbys.
   */
  public record Applied(List<String> standbys, Lsn position) {
    public Applied {
      standbys = standbys.stream().distinct().sorted().toList();
    }
  }

  public SynchronousQuorum(
      long revision,
      @Nullable NodeId primary,
      int timeline,
      List<String> standbys,
      boolean settled) {
    this(revision, primary, timeline, standbys, settled, null);
  }

  public SynchronousQuorum {
    standbys = standbys.stream().distinct().sorted().toList();
  }

  public boolean describes(@Nullable NodeId node, int nodeTimeline) {
    return primary != null && primary.equals(node) && timeline == nodeTimeline;
  }
}
