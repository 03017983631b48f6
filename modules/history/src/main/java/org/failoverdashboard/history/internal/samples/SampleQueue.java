package org.failoverdashboard.history.internal.samples;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.history.api.charts.NodeSample;

/** A bounded queue of samples waiting to be stored. A full queue drops and counts new samples. */
@SingletonBean
public final class SampleQueue {
  private final int capacity;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition notEmpty = lock.newCondition();
  private final ArrayDeque<NodeSample> samples = new ArrayDeque<>();
  private long rejectedCount;

  /** A sample takes about a hundred bytes: the default is some 20 MB. */
  @Inject
  public SampleQueue(@Setting.Value(Setting.HISTORY_WAITING_SAMPLES) int capacity) {
    this.capacity = capacity;
  }

  /** Returns at once, whether or not there was room. */
  public void offer(List<NodeSample> newSamples) {
    lock.lock();
    try {
      int acceptedCount = Math.min(capacity - samples.size(), newSamples.size());
      samples.addAll(newSamples.subList(0, acceptedCount));
      rejectedCount += newSamples.size() - acceptedCount;
      notEmpty.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Takes the oldest, at most so many; none when none came for so long. */
  List<NodeSample> take(int limit, Duration timeout) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long timeoutNanos = timeout.toNanos();
      while (samples.isEmpty() && timeoutNanos > 0) {
        timeoutNanos = notEmpty.awaitNanos(timeoutNanos);
      }
      List<NodeSample> batch = new ArrayList<>(Math.min(limit, samples.size()));
      while (batch.size() < limit && !samples.isEmpty()) {
        batch.add(samples.removeFirst());
      }
      return batch;
    } finally {
      lock.unlock();
    }
  }

  int size() {
    lock.lock();
    try {
      return samples.size();
    } finally {
      lock.unlock();
    }
  }

  int capacity() {
    return capacity;
  }

  /** How many samples found no room. */
  long rejectedCount() {
    lock.lock();
    try {
      return rejectedCount;
    } finally {
      lock.unlock();
    }
  }
}
