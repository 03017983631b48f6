package org.failoverdashboard.monitoring.internal;

import jakarta.ejb.Singleton;
import org.failoverdashboard.common.threads.ManagedThreads;

/** Keeps a name that other beans still refer to. */
@Singleton
public class MonitoringTimers {
  public static final String THREADS = ManagedThreads.VIRTUAL;
}
