package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;

/** Reads what the failover of an incident lost. */
public interface LostTransactionService {
  /** Returns one report for each former primary that rejoin.sh has examined. */
  List<LostTransactionReport> reports(UUID incident);

  /**
   * Returns a table's rows after recording the download in the audit log.
   *
   * @param table an id from a report
   * @return empty if the table has no stored rows
   */
  Optional<LostRows> download(UUID incident, String table, Actor actor);
}
