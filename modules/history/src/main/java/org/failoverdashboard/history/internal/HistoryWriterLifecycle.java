package org.failoverdashboard.history.internal;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.threads.ManagedThreads;
import org.failoverdashboard.history.internal.events.EventWriter;
import org.failoverdashboard.history.internal.samples.SampleWriter;

/**
 * Starts and stops the event and sample writer threads.
 *
 * <p>They are platform threads. Virtual threads would queue behind connection attempts to nodes,
 * which delays events by seconds in a large fleet.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
// Where the cores are busy they give way to a failover (jvm.options, ThreadPriorityPolicy).
@ManagedThreadFactoryDefinition(
    name = HistoryWriterLifecycle.THREAD_FACTORY_NAME,
    context = ManagedThreads.CONTEXT,
    priority = Thread.MIN_PRIORITY)
public class HistoryWriterLifecycle {
  static final String THREAD_FACTORY_NAME = "java:app/concurrent/history";

  /** What waits is written before the application ends, if that is quick. */
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

  @Inject private EventWriter writer;
  @Inject private SampleWriter samples;

  @Resource(lookup = THREAD_FACTORY_NAME)
  private ManagedThreadFactory threads;

  private final List<Thread> writerThreads = new ArrayList<>();

  @PostConstruct
  void start() {
    for (Runnable writerTask : List.of(writer, samples)) {
      Thread thread = threads.newThread(writerTask);
      thread.start();
      writerThreads.add(thread);
    }
  }

  @PreDestroy
  void stop() {
    writer.stop();
    samples.stop();
    writerThreads.stream().filter(thread -> !awaitTermination(thread)).forEach(Thread::interrupt);
  }

  private static boolean awaitTermination(Thread thread) {
    try {
      return thread.join(SHUTDOWN_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
