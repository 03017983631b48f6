package org.failoverdashboard.failover.internal;

import javax.sql.DataSource;
import org.failoverdashboard.failover.internal.instances.ReservedConnections;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;

/** Creates statement batchers for tests. */
public final class Batchers {
  private Batchers() {}

  public static StatementBatcher on(DataSource database) {
    return new StatementBatcher(new ReservedConnections(database), Thread.ofVirtual().factory());
  }
}
