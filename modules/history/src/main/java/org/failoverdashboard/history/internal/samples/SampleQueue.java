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
  private final int bound;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition filled = lock.newCondition();
  private final ArrayDeque<NodeSample> samples = new ArrayDeque<>();
  private long refused;

  /** A sample takes about a hundred bytes: the default is some 20 MB. */
  @Inject
  public SampleQueue(@Setting.Value(Setting.HISTORY_WAITING_SAMPLES) int bound) {
    this.bound = bound;
  }

  /** Returns at once, whether or not there was room. */
  public void offer(List<NodeSample> taken) {
    lock.lock();
    try {
      int room = Math.min(bound - samples.size(), taken.size());
      samples.addAll(taken.subList(0, room));
      refused += taken.size() - room;
      filled.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Takes the oldest, at most so many; none when none came for so long. */
  List<NodeSample> take(int limit, Duration timeout) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long nanos = timeout.toNanos();
      while (samples.isEmpty() && nanos > 0) {
        nanos = filled.awaitNanos(nanos);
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

  int waiting() {
    lock.lock();
    try {
      return samples.size();
    } finally {
      lock.unlock();
    }
  }

  int bound() {
    return bound;
  }

  /** How many samples found no room. */
  long refused() {
    lock.lock();
    try {
      return refused;
    } finally {
      lock.unlock();
    }
  }
}
