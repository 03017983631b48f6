package org.failoverdashboard.core.plan;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Node;

/** Receives the progress events of a switchover. Methods must not block. */
public interface SwitchoverListener extends FailoverListener {
  /**
   * The primary no longer accepts writes.
   *
   * @param end a WAL position that covers every acknowledged commit
   */
  void quiesced(Node primary, Lsn end);

  /** The switchover failed, and the primary accepts writes again. */
  void released(Node primary, String reason);

  /** The switchover ended before it stopped writes. */
  default void preparationFailed(Node primary, String reason) {
    released(primary, reason);
  }
}
