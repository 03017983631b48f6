package org.failoverdashboard.monitoring.internal.redis;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sharing.PollChannel;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;
import org.redisson.api.RBucket;
import org.redisson.api.RedissonClient;

/**
 * Writes cluster views to Redis on a dedicated thread, so that monitoring never waits for Redis.
 *
 * <p>A view that cannot be written is dropped. The next change or periodic renewal writes a newer
 * one, so the state converges once Redis is available again.
 */
public final class RedisLiveStore implements RedisHealth, PollChannel, AutoCloseable {
  private static final Logger LOG = System.getLogger(RedisLiveStore.class.getName());
  private static final int VIEWS_PER_WRITE = 100;
  private static final Duration PING_TIMEOUT = Duration.ofMillis(300);
  private static final Duration PING_CACHE_TTL = Duration.ofSeconds(1);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);

  /**
   * How long the view of a failed primary is deferred, to leave the CPU to its failover. No
   * decision reads shared views. The view with the new primary is written immediately.
   */
  private static final Duration FAILOVER_WRITE_DELAY = Duration.ofMillis(250);

  private record Ping(boolean answered, long atNanos) {}

  private final RedissonClient redis;
  private final MonitoringService monitoring;
  private final ThreadFactory threads;
  private final Time time;
  private final ViewWriteQueue viewWriteQueue = new ViewWriteQueue();
  private final Thread writerThread;
  private final AtomicBoolean subscribed = new AtomicBoolean();
  private final AtomicInteger unpublishedEdits = new AtomicInteger();
  private volatile boolean connected;
  private volatile boolean closed;
  private volatile Consumer<String> pollListener = _ -> {};
  private boolean writesFailing;
  private @Nullable Ping lastPing;

  RedisLiveStore(
      RedissonClient redis, MonitoringService monitoring, ThreadFactory threads, Time time) {
    this.redis = redis;
    this.monitoring = monitoring;
    this.threads = threads;
    this.time = time;
    this.writerThread = threads.newThread(this::runWriteLoop);
    writerThread.setName("share-live-state");
  }

  /** Creates a store for a URL in the form of {@code FAILOVER_REDIS_URL}. */
  public static RedisLiveStore at(
      String url, MonitoringService monitoring, ThreadFactory threads, Time time) {
    return new RedisLiveStore(
        RedisClientFactory.create(RedisUrl.parse(url)), monitoring, threads, time);
  }

  public void start() {
    writerThread.start();
  }

  /**
   * Subscribes in the background to the views of all instances, including this one, and to the
   * others' inventory edits. Call it periodically to retry; an established subscription survives
   * Redis outages.
   */
  void ensureSubscribed(Consumer<String> listener, Runnable onRemoteEdit) {
    if (subscribed.compareAndSet(false, true)) {
      threads.newThread(() -> subscribe(listener, onRemoteEdit)).start();
    }
  }

  private void subscribe(Consumer<String> listener, Runnable onRemoteEdit) {
    try {
      redis
          .getTopic(RedisKeyLayout.CHANGES_TOPIC)
          .addListener(String.class, (_, message) -> listener.accept(message));
      redis
          .getTopic(RedisKeyLayout.POLLS_TOPIC)
          .addListener(String.class, (_, message) -> pollListener.accept(message));
      redis
          .getTopic(RedisKeyLayout.INVENTORY_TOPIC)
          .addListener(
              String.class,
              (_, editingInstance) -> {
                if (!editingInstance.equals(monitoring.instanceName())) {
                  threads.newThread(onRemoteEdit).start();
                }
              });
      connected = true;
    } catch (RuntimeException failure) {
      subscribed.set(false);
      LOG.log(Level.DEBUG, "Cannot subscribe to Redis yet; retrying", failure);
    }
  }

  /** Queues the view for writing, replacing any unwritten view of the same cluster. */
  public void share(ClusterView view) {
    if (!view.diagnosis().kind().primaryLost()) {
      viewWriteQueue.put(view);
    } else if (viewWriteQueue.defer(view)) {
      threads.newThread(() -> releaseWritesLater(view.id())).start();
    }
  }

  private void releaseWritesLater(ClusterId cluster) {
    try {
      time.sleep(FAILOVER_WRITE_DELAY);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    viewWriteQueue.release(cluster);
  }

  /** Queues the view at low priority, so that it does not expire. */
  void renew(ClusterView view) {
    viewWriteQueue.renew(view);
  }

  /** Returns shared counters that use the same connections. */
  SharedCounters counters(Time clock) {
    return new RedisCounters(redis, clock);
  }

  /** Notifies the other instances of an inventory edit, without blocking. */
  void publishInventoryEdit() {
    // Each failover is an edit. Those that arrive during a message share the next one.
    if (unpublishedEdits.getAndIncrement() == 0) {
      threads.newThread(this::publishEdits).start();
    }
  }

  private void publishEdits() {
    for (int edits = unpublishedEdits.get();
        edits > 0;
        edits = unpublishedEdits.addAndGet(-edits)) {
      publish(RedisKeyLayout.INVENTORY_TOPIC, monitoring.instanceName());
    }
  }

  @Override
  public void publishPolls(String message) {
    threads.newThread(() -> publish(RedisKeyLayout.POLLS_TOPIC, message)).start();
  }

  @Override
  public void receivePolls(Consumer<String> listener) {
    pollListener = listener;
  }

  private void publish(String topic, String message) {
    try {
      redis.getTopic(topic).publish(message);
    } catch (RuntimeException failure) {
      LOG.log(Level.DEBUG, "Cannot publish to " + topic, failure);
    }
  }

  @Override
  public synchronized boolean available() {
    Ping cachedPing = lastPing;
    if (cachedPing == null || time.nanoTime() - cachedPing.atNanos() > PING_CACHE_TTL.toNanos()) {
      cachedPing = new Ping(ping(), time.nanoTime());
      lastPing = cachedPing;
    }
    return cachedPing.answered();
  }

  @Override
  public void close() {
    closed = true;
    writerThread.interrupt();
    redis.shutdown(0, 2, TimeUnit.SECONDS);
  }

  /**
   * The first command may block while connecting, so it runs on its own thread. Later pings do not:
   * a virtual thread queues behind all due probes, which would make Redis look unavailable.
   */
  private boolean ping() {
    try {
      RBucket<String> bucket = redis.getBucket("failover:ping");
      Future<?> response =
          connected
              ? bucket.isExistsAsync()
              : CompletableFuture.runAsync(
                  () -> {
                    bucket.isExists();
                    connected = true;
                  },
                  task -> threads.newThread(task).start());
      response.get(PING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException | ExecutionException | RuntimeException pingFailure) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void runWriteLoop() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        writeViews(viewWriteQueue.takeUpTo(VIEWS_PER_WRITE));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeViews(List<ClusterView> views) throws InterruptedException {
    try {
      List<SharedViewMessage> messages = new ArrayList<>();
      for (ClusterView view : views) {
        monitoring
            .cluster(view.id())
            .ifPresent(it ->
                messages.add(
                    SharedViewMessage.create(
                        monitoring.instanceName(),
                        view,
                        it.observations(),
                        time.nanoTime(),
                        time.now())));
      }
      if (messages.isEmpty()) {
        return;
      }
      RedisKeyLayout.write(redis, messages);
      logAvailabilityChange(false, "");
    } catch (RuntimeException failure) {
      if (closed) {
        return;
      }
      logAvailabilityChange(true, String.valueOf(failure.getMessage()));
      time.sleep(PAUSE_AFTER_FAILURE);
    }
  }

  private void logAvailabilityChange(boolean failingNow, String reason) {
    if (failingNow == writesFailing) {
      return;
    }
    writesFailing = failingNow;
    if (failingNow) {
      LOG.log(
          Level.WARNING,
          "Live state is not shared with other instances: cannot write to Redis ("
              + reason
              + "). Monitoring and failover continue. Check FAILOVER_REDIS_URL and the"
              + " Redis server.");
    } else {
      LOG.log(Level.INFO, "Live state is shared through Redis again.");
    }
  }
}
