package org.failoverdashboard.web.live;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.access.api.VisibleClusters;
import org.jspecify.annotations.Nullable;

/**
 * The bounded send queue of one browser, with at most one frame in flight. Queued messages are
 * merged, and under load only the newest per key is kept. On overflow the queue is dropped and the
 * browser gets a snapshot once it reads again, so a slow browser never delays others.
 */
final class BrowserChannel {
  /**
   * Queue limits.
   *
   * @param frames shared frames queued unchanged
   * @param messages distinct keys kept beyond that
   */
  record Room(int frames, int messages) {}

  private static final int MAX_STALL_SECONDS = 60;

  private final Wire wire;
  private final VisibleClusters visibleClusters;
  private final Room room;
  private final SerializedPush.Latest pendingPushes;
  private final Listener listener;
  private final AtomicInteger sendSignals = new AtomicInteger();
  private volatile boolean sendInFlight;

  /** How many frames were sent. */
  private final AtomicInteger sendCount = new AtomicInteger();

  private int lastSendCount;
  private int stalledSeconds;

  /**
   * The frame that is being sent. It is null for catch-up frames, which other browsers received
   * long ago.
   */
  private volatile @Nullable WebSocketFrame currentUpdate;

  private volatile boolean closed;

  /** What it does not know yet, a snapshot mostly; what changed since waits behind it. */
  private final Deque<WebSocketFrame> catchUpFrames = new ArrayDeque<>();

  /** Frames that hardly anything waits before: sent together, and the same to many. */
  private final Deque<WebSocketFrame> readyFrames = new ArrayDeque<>();

  private Pace pace = Pace.KEEPS_UP;

  private enum Pace {
    KEEPS_UP,
    /** Too much waited, and was forgotten. */
    BEHIND,
    /** It reads again, and its snapshot was asked for. */
    AWAITS_SNAPSHOT
  }

  /** Receives channel events; must not block. */
  interface Listener {
    /** Called after a frame with live changes was sent. */
    void sent(WebSocketFrame frame);

    /** Called when a browser that fell behind needs a snapshot. */
    void readsAgain(BrowserChannel channel);
  }

  /**
   * @param visibleClusters what is offered is of these clusters alone
   */
  BrowserChannel(Wire wire, VisibleClusters visibleClusters, Room room, Listener listener) {
    this.wire = wire;
    this.visibleClusters = visibleClusters;
    this.room = room;
    this.pendingPushes = new SerializedPush.Latest(room.messages());
    this.listener = listener;
  }

  /**
   * @param frames to be sent in this order
   */
  void offer(List<WebSocketFrame> frames) {
    synchronized (pendingPushes) {
      enqueueFrames(frames);
    }
    sendPending();
  }

  /** Forgets what waits; these frames say all of it, or all that it has not seen. */
  void restart(List<WebSocketFrame> frames) {
    synchronized (pendingPushes) {
      pendingPushes.clear();
      readyFrames.clear();
      pace = Pace.KEEPS_UP;
      catchUpFrames.clear();
      catchUpFrames.addAll(frames);
    }
    sendPending();
  }

  VisibleClusters visibleClusters() {
    return visibleClusters;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * A second has passed. One that has taken nothing for a minute is ended: a suspended laptop costs
   * a thread and its buffers no longer than that.
   */
  void onTick() {
    int now = sendCount.get();
    stalledSeconds = sendInFlight && now == lastSendCount ? stalledSeconds + 1 : 0;
    lastSendCount = now;
    if (stalledSeconds >= MAX_STALL_SECONDS) {
      close("too slow");
    }
  }

  /** Ends it; the browser may open another. */
  void close(String reason) {
    closed = true;
    wire.close(Wire.TRY_AGAIN_LATER, reason);
  }

  private void enqueueFrames(List<WebSocketFrame> frames) {
    if (pace != Pace.KEEPS_UP) {
      return;
    }
    boolean queueIsShort = readyFrames.size() < room.frames() && pendingPushes.size() == 0;
    readyFrames.addAll(frames);
    if (queueIsShort) {
      return;
    }
    boolean pushesFit = true;
    for (WebSocketFrame frame = readyFrames.poll(); frame != null; frame = readyFrames.poll()) {
      for (SerializedPush serializedPush : frame.messages()) {
        pushesFit &= pendingPushes.put(serializedPush);
      }
    }
    if (!pushesFit) {
      pendingPushes.clear();
      pace = Pace.BEHIND;
    }
  }

  /**
   * Starts the next send if none is under way. A send may end before it returns: then this loop
   * goes on, rather than a recursion that a long queue would make deep.
   */
  private void sendPending() {
    if (sendSignals.getAndIncrement() > 0) {
      return;
    }
    int pendingSignals = 1;
    do {
      sendNext();
      pendingSignals = sendSignals.addAndGet(-pendingSignals);
    } while (pendingSignals > 0);
  }

  private void sendNext() {
    if (sendInFlight || closed) {
      return;
    }
    boolean hasPending;
    boolean resumedReading;
    synchronized (pendingPushes) {
      hasPending = !catchUpFrames.isEmpty() || !readyFrames.isEmpty() || pendingPushes.size() > 0;
      resumedReading = !hasPending && pace == Pace.BEHIND;
      if (resumedReading) {
        pace = Pace.AWAITS_SNAPSHOT;
      }
    }
    if (resumedReading) {
      listener.readsAgain(this);
    } else if (hasPending) {
      sendCount.incrementAndGet();
      sendInFlight = true;
      wire.send(this::nextFrame, this::onSendFinished);
    }
  }

  /** What is unknown is sent to its end even when too much changed meanwhile: it is a whole. */
  private @Nullable WebSocketFrame nextFrame() {
    synchronized (pendingPushes) {
      WebSocketFrame catchUpFrame = catchUpFrames.poll();
      currentUpdate = catchUpFrame == null ? takeUpdate() : null;
      return catchUpFrame == null ? currentUpdate : catchUpFrame;
    }
  }

  private @Nullable WebSocketFrame takeUpdate() {
    if (!readyFrames.isEmpty()) {
      return WebSocketFrame.takeMerged(readyFrames);
    }
    return pendingPushes.size() == 0 ? null : WebSocketFrame.unshared(pendingPushes.takeBatch());
  }

  private void onSendFinished(@Nullable Throwable failure) {
    if (failure != null) {
      close("too slow");
      return;
    }
    WebSocketFrame sentFrame = currentUpdate;
    currentUpdate = null;
    if (sentFrame != null) {
      listener.sent(sentFrame);
    }
    sendInFlight = false;
    sendPending();
  }

  /** The transport to one browser. */
  interface Wire {
    /** "Try again later" (IANA WebSocket close codes): the client may return at once. */
    int TRY_AGAIN_LATER = 1013;

    /**
     * Sends without waiting; not called again before {@code onComplete} was.
     *
     * @param next asked once, on any thread, when it is this browser's turn: what has changed until
     *     then goes with it; null when there is nothing to send any more
     * @param onComplete called once, on any thread, perhaps before this returns; with the failure,
     *     or null
     */
    void send(Supplier<@Nullable WebSocketFrame> next, Consumer<@Nullable Throwable> onComplete);

    void close(int code, String reason);
  }
}
