package org.failoverdashboard.common.threads;

/**
 * JNDI names of the shared managed thread factories, whose threads can use JNDI, JPA and CDI.
 * {@code PeriodicTaskScheduler} defines them.
 */
public final class ManagedThreads {
  public static final String PLATFORM = "java:app/concurrent/platform";
  public static final String VIRTUAL = "java:app/concurrent/virtual";

  /**
   * The context for every thread factory. It leaves the transaction context unchanged. By default,
   * Liberty opens a local transaction scope for the thread's lifetime, and a connection that fails
   * inside a JDBC transaction keeps its place in the pool until that scope ends.
   */
  public static final String CONTEXT = "java:app/concurrent/context";

  private ManagedThreads() {}
}
