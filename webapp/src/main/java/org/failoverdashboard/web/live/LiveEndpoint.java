package org.failoverdashboard.web.live;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.websocket.CloseReason;
import jakarta.websocket.Endpoint;
import jakarta.websocket.EndpointConfig;
import jakarta.websocket.RemoteEndpoint;
import jakarta.websocket.Session;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.web.access.LiveSessions;
import org.failoverdashboard.web.live.BrowserChannel.Wire;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.jspecify.annotations.Nullable;

/**
 * {@code /ws/v1/live}: a snapshot, then every change. A browser that returns says with {@code
 * ?epoch=&since=} what it saw last and is sent what it missed, or a snapshot where that is unknown.
 * Whoever opens it was identified, and its origin checked, like any request; what they may is asked
 * again as long as it is open. Who offers the subprotocol {@value Frame#PACKED_PROTOCOL} gets what
 * is long in binary frames, deflated.
 *
 * <p>Nobody has anything to say here, and whoever does is cut off. The container keeps a message
 * until it is whole, and bounds only its parts; so it is asked for parts. For a class with
 * annotations it would not bound these either.
 */
@Dependent
public class LiveEndpoint extends Endpoint {
  private static final System.Logger LOG = System.getLogger(LiveEndpoint.class.getName());

  @Inject private LiveHub hub;
  @Inject private LiveSessions sessions;
  private @Nullable BrowserChannel channel;

  @Override
  public void onOpen(Session session, EndpointConfig config) {
    refuseWords(session);
    sessions
        .admit(session)
        .ifPresent(visible ->
            channel =
                hub.join(
                    new SessionWire(session), visible, seen(session.getRequestParameterMap())));
  }

  /** A part with something in it is refused before it is read; the handlers get empty ones. */
  private void refuseWords(Session session) {
    session.setMaxTextMessageBufferSize(0);
    session.setMaxBinaryMessageBufferSize(0);
    session.addMessageHandler(String.class, (String _, boolean _) -> sessions.spoke(session));
    session.addMessageHandler(
        ByteBuffer.class, (ByteBuffer _, boolean _) -> sessions.spoke(session));
  }

  @Override
  public void onClose(Session session, CloseReason reason) {
    sessions.left(session);
    if (channel != null) {
      hub.leave(channel);
    }
  }

  /** Browsers vanish without a word all the time; whoever looks for the cause turns on this log. */
  @Override
  public void onError(Session session, Throwable failure) {
    LOG.log(System.Logger.Level.DEBUG, "A WebSocket session failed", failure);
  }

  static Change.@Nullable Seen seen(Map<String, List<String>> parameters) {
    String epoch = first(parameters, "epoch");
    String since = first(parameters, "since");
    if (epoch == null || since == null || !since.matches("\\d{1,18}")) {
      return null;
    }
    return new Change.Seen(epoch, Long.parseLong(since));
  }

  private static @Nullable String first(Map<String, List<String>> parameters, String name) {
    List<String> values = parameters.get(name);
    return values == null || values.isEmpty() ? null : values.getFirst();
  }

  /**
   * A WebSocket session as a way to a browser. Each frame is written by a virtual thread, which
   * waits where the browser does not read: the container's own way of sending without waiting wakes
   * two threads of the operating system for each frame, and that took more than the sending.
   */
  private static final class SessionWire implements Wire {

    private final Session session;
    private final RemoteEndpoint.Basic remote;
    private final boolean unpacks;

    SessionWire(Session session) {
      this.session = session;
      this.remote = session.getBasicRemote();
      this.unpacks = session.getNegotiatedSubprotocol().equals(Frame.PACKED_PROTOCOL);
    }

    @Override
    public void send(Supplier<@Nullable Frame> next, Consumer<@Nullable Throwable> done) {
      Thread.ofVirtual().name("push").start(() -> done.accept(write(next)));
    }

    /**
     * What went wrong, whatever it was: else it would wait for its end; null when it was written.
     */
    private @Nullable Throwable write(Supplier<@Nullable Frame> next) {
      try {
        Frame frame = next.get();
        if (frame != null) {
          write(frame);
        }
        return null;
      } catch (IOException | RuntimeException | OutOfMemoryError failure) {
        return failure;
      }
    }

    private void write(Frame frame) throws IOException {
      Optional<ByteBuffer> packed = unpacks ? frame.packed() : Optional.empty();
      if (packed.isPresent()) {
        remote.sendBinary(packed.get());
      } else {
        remote.sendText(frame.text());
      }
    }

    /** On a thread of its own, too: to say good-bye may have to wait for what is being written. */
    @Override
    public void close(int code, String reason) {
      Thread.ofVirtual().name("close").start(() -> end(code, reason));
    }

    private void end(int code, String reason) {
      try {
        session.close(new CloseReason(CloseReason.CloseCodes.getCloseCode(code), reason));
      } catch (IOException | IllegalStateException gone) {
        LOG.log(System.Logger.Level.DEBUG, "A WebSocket session was gone before its end", gone);
      }
    }
  }
}
