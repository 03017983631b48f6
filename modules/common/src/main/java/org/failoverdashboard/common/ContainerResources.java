package org.failoverdashboard.common;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.ThreadFactory;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.ConnectionScope;
import org.failoverdashboard.common.threads.ManagedThreads;

/** Makes the container's shared resources injectable through constructors. */
@ApplicationScoped
class ContainerResources {
  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource controlDatabase;

  @Resource(lookup = ManagedThreads.VIRTUAL)
  private ManagedThreadFactory virtualThreads;

  @Produces
  @Singleton
  DataSource controlDatabase() {
    return ConnectionScope.wrap(controlDatabase);
  }

  @Produces
  @Singleton
  ThreadFactory threads() {
    return virtualThreads;
  }
}
