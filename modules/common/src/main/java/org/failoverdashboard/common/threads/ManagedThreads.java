package org.failoverdashboard.common.threads;

/**
 * JNDI names of the shared managed thread factories, whose threads can use JNDI, JPA and CDI.
 * {@code PeriodicTaskScheduler} defines them.
 */
public final class ManagedThreads {
  public static final String PLATFORM = "java:app/concurrent/platform";
  public static final String VIRTUAL = "java:app/concurrent/virtual";

  private ManagedThreads() {}
}
