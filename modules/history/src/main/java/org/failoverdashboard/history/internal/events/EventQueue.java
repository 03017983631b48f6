package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;

/**
 * A bounded queue of events waiting to be stored, with one producer at a time and one consumer.
 *
 * <p>The limit includes events that are being written. A full queue drops and counts new events, so
 * the queued sequence has no gaps. View events may use only the first quarter of the capacity,
 * because they are numerous during incidents and less important.
 */
@SingletonBean
public final class EventQueue {
  private final int capacity;
  private final int viewCapacity;
  private final LinkedBlockingQueue<DomainEvent> events = new LinkedBlockingQueue<>();
  private final AtomicInteger pendingCount = new AtomicInteger();
  private final LongAdder rejectedCount = new LongAdder();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition progressMade = lock.newCondition();
  private final Condition flushRequested = lock.newCondition();
  private volatile long offeredCount;
  private long completedCount;
  private int waiterCount;

  /** Counts calls to wait, so that a short wait is not missed. */
  private long flushRequestCount;

  /**
   * One event takes about a kilobyte, a decision with all it was decided from some ten times that.
   * As those get a quarter of the room, the default is some 65 MB at worst, mostly below 20 MB.
   */
  @Inject
  public EventQueue(@Setting.Value(Setting.HISTORY_WAITING_EVENTS) int capacity) {
    this.capacity = capacity;
    this.viewCapacity = Math.ceilDiv(capacity, 4);
  }

  /** Returns at once, whether or not there was room. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // One thread at a time offers.
  public void offer(DomainEvent event) {
    boolean isViewEvent = DomainEvent.isViewStream(event.stream());
    if (pendingCount.get() >= (isViewEvent ? viewCapacity : capacity)) {
      rejectedCount.add(isViewEvent ? 0 : 1);
      return;
    }
    pendingCount.incrementAndGet();
    events.add(event);
    offeredCount++;
  }

  /** Takes the oldest events, at most so many; none when none came for so long. */
  public List<DomainEvent> take(int limit, Duration timeout) throws InterruptedException {
    DomainEvent firstEvent = events.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (firstEvent == null) {
      return List.of();
    }
    List<DomainEvent> batch = new ArrayList<>();
    batch.add(firstEvent);
    events.drainTo(batch, limit - 1);
    return batch;
  }

  /**
   * Takes a batch, waiting briefly for more events unless a caller awaits durability. Batching
   * leaves CPU and disk capacity to a running failover.
   */
  public List<DomainEvent> gather(int limit, Duration timeout, Duration batchDelay)
      throws InterruptedException {
    List<DomainEvent> firstBatch = take(limit, timeout);
    if (firstBatch.isEmpty() || firstBatch.size() == limit) {
      return firstBatch;
    }
    awaitFlushRequest(batchDelay);
    List<DomainEvent> batch = new ArrayList<>(firstBatch);
    events.drainTo(batch, limit - firstBatch.size());
    return batch;
  }

  /** Marks the oldest taken events as processed. */
  public void done(int count) {
    pendingCount.addAndGet(-count);
    lock.lock();
    try {
      completedCount += count;
      progressMade.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until everything that has been offered so far is done; false when nothing at all was done
   * for so long, or not all of it for four times as long.
   */
  public boolean awaitDone(Duration timeout) throws InterruptedException {
    long targetCount = offeredCount;
    lock.lock();
    try {
      waiterCount++;
      flushRequestCount++;
      flushRequested.signalAll();
      long remainingNanos = timeout.multipliedBy(4).toNanos();
      while (completedCount < targetCount && remainingNanos > 0) {
        long initialCompletedCount = completedCount;
        remainingNanos -= awaitProgress(Math.min(remainingNanos, timeout.toNanos()));
        if (completedCount == initialCompletedCount) {
          return false;
        }
      }
      return completedCount >= targetCount;
    } finally {
      waiterCount--;
      lock.unlock();
    }
  }

  /** Returns for how many nanoseconds it waited. */
  private long awaitProgress(long timeoutNanos) throws InterruptedException {
    long initialCompletedCount = completedCount;
    long remainingNanos = timeoutNanos;
    while (completedCount == initialCompletedCount && remainingNanos > 0) {
      remainingNanos = progressMade.awaitNanos(remainingNanos);
    }
    return timeoutNanos - remainingNanos;
  }

  private void awaitFlushRequest(Duration timeout) throws InterruptedException {
    long remainingNanos = timeout.toNanos();
    lock.lock();
    try {
      long initialRequestCount = flushRequestCount;
      while (waiterCount == 0 && flushRequestCount == initialRequestCount && remainingNanos > 0) {
        remainingNanos = flushRequested.awaitNanos(remainingNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  public int waiting() {
    return pendingCount.get();
  }

  int capacity() {
    return capacity;
  }

  /** How many events found no room, without those that are only for going back in time. */
  public long refused() {
    return rejectedCount.sum();
  }
}
