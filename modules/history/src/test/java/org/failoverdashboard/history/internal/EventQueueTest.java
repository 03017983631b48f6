package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.junit.jupiter.api.Test;

class EventQueueTest {
  private static final Duration NO_WAIT = Duration.ZERO;
  private static final Executor EXECUTOR = task -> Thread.ofVirtual().start(task);

  private final TestEvents events = new TestEvents();
  private final EventQueue queue = new EventQueue(3);

  @Test
  void keepsOldestEventsAndCountsOverflow() throws InterruptedException {
    IntStream.range(0, 5).mapToObj(events::numberedEvent).forEach(queue::offer);

    assertThat(queue.waiting()).isEqualTo(3);
    assertThat(queue.refused()).isEqualTo(2);
    assertThat(queue.take(10, NO_WAIT)).extracting(this::eventNumber).containsExactly(0, 1, 2);
  }

  @Test
  void viewEventsUseOnlyPartOfCapacity() throws InterruptedException {
    EventQueue largeQueue = new EventQueue(8);
    largeQueue.offer(viewEvent());
    largeQueue.offer(events.numberedEvent(0));
    largeQueue.offer(viewEvent());
    IntStream.range(1, 7).mapToObj(events::numberedEvent).forEach(largeQueue::offer);

    assertThat(largeQueue.waiting()).isEqualTo(8);
    assertThat(largeQueue.refused()).isZero();
    assertThat(largeQueue.take(10, NO_WAIT))
        .extracting(this::eventNumber)
        .containsExactly(-1, 0, 1, 2, 3, 4, 5, 6);
  }

  @Test
  void takeReturnsAtMostRequestedNumberOfEvents() throws InterruptedException {
    IntStream.range(0, 3).mapToObj(events::numberedEvent).forEach(queue::offer);

    assertThat(queue.take(2, NO_WAIT)).hasSize(2);
    assertThat(queue.take(2, NO_WAIT)).hasSize(1);
    assertThat(queue.take(2, NO_WAIT)).isEmpty();
  }

  @Test
  void takenEventsOccupyCapacityUntilMarkedDone() throws InterruptedException {
    IntStream.range(0, 3).mapToObj(events::numberedEvent).forEach(queue::offer);
    queue.take(3, NO_WAIT);
    queue.offer(events.numberedEvent(3));
    queue.done(3);
    queue.offer(events.numberedEvent(4));

    assertThat(queue.refused()).isEqualTo(1);
    assertThat(queue.take(3, NO_WAIT)).extracting(this::eventNumber).containsExactly(4);
  }

  @Test
  void awaitDoneReturnsOnceEarlierEventsAreDone() throws Exception {
    IntStream.range(0, 2).mapToObj(events::numberedEvent).forEach(queue::offer);
    queue.take(2, NO_WAIT);
    queue.done(1);
    assertThat(queue.awaitDone(NO_WAIT)).isFalse();

    CompletableFuture<Boolean> waiter =
        CompletableFuture.supplyAsync(() -> awaitDone(Duration.ofSeconds(30)), EXECUTOR);
    queue.done(1);

    assertThat(waiter.get(30, TimeUnit.SECONDS)).isTrue();
    queue.offer(events.numberedEvent(2));
    assertThat(queue.awaitDone(NO_WAIT)).isFalse();
  }

  @Test
  void batchesEventsArrivingWithinBatchDelay() throws Exception {
    queue.offer(events.numberedEvent(0));
    FutureTask<List<DomainEvent>> batchTask =
        new FutureTask<>(() -> queue.gather(10, NO_WAIT, Duration.ofHours(1)));
    Thread consumer = Thread.ofPlatform().start(batchTask);
    while (consumer.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    queue.offer(events.numberedEvent(1));
    assertThat(queue.awaitDone(Duration.ofMillis(1))).isFalse();

    assertThat(batchTask.get(20, TimeUnit.SECONDS))
        .extracting(this::eventNumber)
        .containsExactly(0, 1);
  }

  @Test
  void endsBatchEarlyWhenCallerAwaitsFlush() throws Exception {
    queue.offer(events.numberedEvent(0));
    CompletableFuture<List<DomainEvent>> batchFuture = gatherAsync(10, Duration.ofHours(1));
    CompletableFuture<Boolean> waiter =
        CompletableFuture.supplyAsync(() -> awaitDone(Duration.ofSeconds(30)), EXECUTOR);

    assertThat(batchFuture.get(20, TimeUnit.SECONDS)).hasSize(1);
    queue.done(1);
    assertThat(waiter.get(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void returnsBatchImmediatelyWhenFull() throws Exception {
    queue.offer(events.numberedEvent(0));
    queue.offer(events.numberedEvent(1));

    assertThat(gatherAsync(1, Duration.ofHours(1)).get(20, TimeUnit.SECONDS)).hasSize(1);
  }

  private DomainEvent viewEvent() {
    return events.event(DomainEvent.viewStream("orders"), "cluster.view_changed", Map.of());
  }

  private CompletableFuture<List<DomainEvent>> gatherAsync(int limit, Duration batchDelay) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return queue.gather(limit, NO_WAIT, batchDelay);
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    });
  }

  private boolean awaitDone(Duration timeout) {
    try {
      return queue.awaitDone(timeout);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private Object eventNumber(DomainEvent event) {
    return event.payload().getOrDefault("number", -1);
  }
}
