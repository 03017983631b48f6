package org.failoverdashboard.web.live;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.web.live.BrowserChannel.Wire;
import org.jspecify.annotations.Nullable;

/** A browser that takes messages at once, or when the test says so. */
final class FakeWire implements Wire {
  private final boolean slow;
  final List<String> sentMessages = new ArrayList<>();
  private @Nullable Consumer<@Nullable Throwable> pendingCallback;
  private @Nullable Supplier<@Nullable WebSocketFrame> queuedSupplier;
  private boolean queued;
  int closeCode;

  private FakeWire(boolean slow) {
    this.slow = slow;
  }

  static FakeWire fast() {
    return new FakeWire(false);
  }

  static FakeWire slow() {
    return new FakeWire(true);
  }

  @Override
  public void send(
      Supplier<@Nullable WebSocketFrame> next, Consumer<@Nullable Throwable> callback) {
    if (pendingCallback != null) {
      throw new IllegalStateException("two sends at once");
    }
    if (queued) {
      queuedSupplier = next;
      pendingCallback = callback;
      return;
    }
    sendNext(next);
    if (slow) {
      pendingCallback = callback;
    } else {
      callback.accept(null);
    }
  }

  /** Others are sent to first, until {@link #runQueuedSend}. */
  void startQueuing() {
    queued = true;
  }

  /** Takes what there is for it now, at once. */
  void runQueuedSend() {
    Supplier<@Nullable WebSocketFrame> next = queuedSupplier;
    queuedSupplier = null;
    if (next != null) {
      sendNext(next);
      completeSend(null);
    }
  }

  private void sendNext(Supplier<@Nullable WebSocketFrame> next) {
    WebSocketFrame frame = next.get();
    if (frame != null) {
      sentMessages.add(frame.text());
    }
  }

  /** The send under way has ended. */
  void completeSend(@Nullable Throwable failure) {
    Consumer<@Nullable Throwable> callback = pendingCallback;
    pendingCallback = null;
    if (callback != null) {
      callback.accept(failure);
    }
  }

  /** Takes everything that waits. */
  void catchUp() {
    while (pendingCallback != null) {
      completeSend(null);
    }
  }

  @Override
  public void close(int code, String reason) {
    closeCode = code;
  }
}
