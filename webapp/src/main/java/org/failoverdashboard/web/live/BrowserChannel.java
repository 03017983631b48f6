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

  private static final int MOST_SECONDS = 60;

  private final Wire wire;
  private final VisibleClusters visibleClusters;
  private final Room room;
  private final SerializedPush.Latest waiting;
  private final Listener listener;
  private final AtomicInteger signals = new AtomicInteger();
  private volatile boolean inFlight;

  /** How many frames were sent. */
  private final AtomicInteger flights = new AtomicInteger();

  private int flightsBefore;
  private int secondsWithout;

  /** What is on its way; null when that tells what others have known for long. */
  private volatile @Nullable WebSocketFrame news;

  private volatile boolean closed;

  /** What it does not know yet, a snapshot mostly; what changed since waits behind it. */
  private final Deque<WebSocketFrame> unknown = new ArrayDeque<>();

  /** Frames that hardly anything waits before: sent together, and the same to many. */
  private final Deque<WebSocketFrame> ready = new ArrayDeque<>();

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
    this.waiting = new SerializedPush.Latest(room.messages());
    this.listener = listener;
  }

  /**
   * @param frames to be sent in this order
   */
  void offer(List<WebSocketFrame> frames) {
    synchronized (waiting) {
      take(frames);
    }
    pump();
  }

  /** Forgets what waits; these frames say all of it, or all that it has not seen. */
  void restart(List<WebSocketFrame> frames) {
    synchronized (waiting) {
      waiting.clear();
      ready.clear();
      pace = Pace.KEEPS_UP;
      unknown.clear();
      unknown.addAll(frames);
    }
    pump();
  }

  VisibleClusters visible() {
    return visibleClusters;
  }

  boolean closed() {
    return closed;
  }

  /**
   * A second has passed. One that has taken nothing for a minute is ended: a suspended laptop costs
   * a thread and its buffers no longer than that.
   */
  void secondPassed() {
    int now = flights.get();
    secondsWithout = inFlight && now == flightsBefore ? secondsWithout + 1 : 0;
    flightsBefore = now;
    if (secondsWithout >= MOST_SECONDS) {
      close("too slow");
    }
  }

  /** Ends it; the browser may open another. */
  void close(String reason) {
    closed = true;
    wire.close(Wire.TRY_AGAIN_LATER, reason);
  }

  private void take(List<WebSocketFrame> frames) {
    if (pace != Pace.KEEPS_UP) {
      return;
    }
    boolean fewWait = ready.size() < room.frames() && waiting.size() == 0;
    ready.addAll(frames);
    if (fewWait) {
      return;
    }
    boolean fits = true;
    for (WebSocketFrame frame = ready.poll(); frame != null; frame = ready.poll()) {
      for (SerializedPush serializedPush : frame.messages()) {
        fits &= waiting.put(serializedPush);
      }
    }
    if (!fits) {
      waiting.clear();
      pace = Pace.BEHIND;
    }
  }

  /**
   * Starts the next send if none is under way. A send may end before it returns: then this loop
   * goes on, rather than a recursion that a long queue would make deep.
   */
  private void pump() {
    if (signals.getAndIncrement() > 0) {
      return;
    }
    int seen = 1;
    do {
      sendNext();
      seen = signals.addAndGet(-seen);
    } while (seen > 0);
  }

  private void sendNext() {
    if (inFlight || closed) {
      return;
    }
    boolean somethingWaits;
    boolean readsAgain;
    synchronized (waiting) {
      somethingWaits = !unknown.isEmpty() || !ready.isEmpty() || waiting.size() > 0;
      readsAgain = !somethingWaits && pace == Pace.BEHIND;
      if (readsAgain) {
        pace = Pace.AWAITS_SNAPSHOT;
      }
    }
    if (readsAgain) {
      listener.readsAgain(this);
    } else if (somethingWaits) {
      flights.incrementAndGet();
      inFlight = true;
      wire.send(this::next, this::finished);
    }
  }

  /** What is unknown is sent to its end even when too much changed meanwhile: it is a whole. */
  private @Nullable WebSocketFrame next() {
    synchronized (waiting) {
      WebSocketFrame part = unknown.poll();
      news = part == null ? takeNews() : null;
      return part == null ? news : part;
    }
  }

  private @Nullable WebSocketFrame takeNews() {
    if (!ready.isEmpty()) {
      return WebSocketFrame.takeTogether(ready);
    }
    return waiting.size() == 0 ? null : WebSocketFrame.forOne(waiting.takeSome());
  }

  private void finished(@Nullable Throwable failure) {
    if (failure != null) {
      close("too slow");
      return;
    }
    WebSocketFrame told = news;
    news = null;
    if (told != null) {
      listener.sent(told);
    }
    inFlight = false;
    pump();
  }

  /** The transport to one browser. */
  interface Wire {
    /** "Try again later" (IANA WebSocket close codes): the client may return at once. */
    int TRY_AGAIN_LATER = 1013;

    /**
     * Sends without waiting; not called again before {@code done} was.
     *
     * @param next asked once, on any thread, when it is this browser's turn: what has changed until
     *     then goes with it; null when there is nothing to send any more
     * @param done called once, on any thread, perhaps before this returns; with the failure, or
     *     null
     */
    void send(Supplier<@Nullable WebSocketFrame> next, Consumer<@Nullable Throwable> done);

    void close(int code, String reason);
  }
}
