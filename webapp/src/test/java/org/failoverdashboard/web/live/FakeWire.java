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
  final List<String> sent = new ArrayList<>();
  private @Nullable Consumer<@Nullable Throwable> underWay;
  private @Nullable Supplier<@Nullable WebSocketFrame> awaitsTurn;
  private boolean inLine;
  int closedWith;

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
  public void send(Supplier<@Nullable WebSocketFrame> next, Consumer<@Nullable Throwable> done) {
    if (underWay != null) {
      throw new IllegalStateException("two sends at once");
    }
    if (inLine) {
      awaitsTurn = next;
      underWay = done;
      return;
    }
    take(next);
    if (slow) {
      underWay = done;
    } else {
      done.accept(null);
    }
  }

  /** Others are sent to first, until {@link #itsTurn}. */
  void standInLine() {
    inLine = true;
  }

  /** Takes what there is for it now, at once. */
  void itsTurn() {
    Supplier<@Nullable WebSocketFrame> next = awaitsTurn;
    awaitsTurn = null;
    if (next != null) {
      take(next);
      done(null);
    }
  }

  private void take(Supplier<@Nullable WebSocketFrame> next) {
    WebSocketFrame frame = next.get();
    if (frame != null) {
      sent.add(frame.text());
    }
  }

  /** The send under way has ended. */
  void done(@Nullable Throwable failure) {
    Consumer<@Nullable Throwable> done = underWay;
    underWay = null;
    if (done != null) {
      done.accept(failure);
    }
  }

  /** Takes everything that waits. */
  void catchUp() {
    while (underWay != null) {
      done(null);
    }
  }

  @Override
  public void close(int code, String reason) {
    closedWith = code;
  }
}
