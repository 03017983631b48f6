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
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.web.access.WebSocketAuthorizer;
import org.failoverdashboard.web.live.BrowserChannel.Wire;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket endpoint {@code /ws/v1/live}, which sends a snapshot and then every change. A
 * client resumes with {@code ?epoch=&since=}. The handshake is authenticated and origin-checked,
 * and permissions are rechecked while connected. The subprotocol {@value
 * WebSocketFrame#PACKED_PROTOCOL} enables deflated binary frames.
 *
 * <p>A client that sends anything is disconnected. Partial-message handlers are used because the
 * container limits only their size, and only for programmatic endpoints.
 */
@Dependent
public class LiveEndpoint extends Endpoint {
  private static final System.Logger LOG = System.getLogger(LiveEndpoint.class.getName());

  @Inject private LiveEventQueue eventQueue;
  @Inject private WebSocketAuthorizer sessionAuthorizer;

  private @Nullable BrowserChannel channel;

  @Override
  public void onOpen(Session session, EndpointConfig config) {
    rejectIncomingMessages(session);
    sessionAuthorizer
        .admit(session)
        .ifPresent(visibleClusters ->
            channel =
                eventQueue.join(
                    new SessionWire(session, eventQueue.sender()),
                    visibleClusters,
                    parseResumePosition(session.getRequestParameterMap())));
  }

  /** A part with something in it is refused before it is read; the handlers get empty ones. */
  private void rejectIncomingMessages(Session session) {
    session.setMaxTextMessageBufferSize(0);
    session.setMaxBinaryMessageBufferSize(0);
    session.addMessageHandler(
        String.class, (String _, boolean _) -> sessionAuthorizer.rejectMessage(session));
    session.addMessageHandler(
        ByteBuffer.class, (ByteBuffer _, boolean _) -> sessionAuthorizer.rejectMessage(session));
  }

  @Override
  public void onClose(Session session, CloseReason reason) {
    sessionAuthorizer.remove(session);
    if (channel != null) {
      eventQueue.leave(channel);
    }
  }

  /** Abrupt disconnects are routine, so they are logged at debug level. */
  @Override
  public void onError(Session session, Throwable failure) {
    LOG.log(System.Logger.Level.DEBUG, "A WebSocket session failed", failure);
  }

  static Change.@Nullable Seen parseResumePosition(Map<String, List<String>> parameters) {
    String epoch = firstValue(parameters, "epoch");
    String sinceParameter = firstValue(parameters, "since");
    if (epoch == null || sinceParameter == null || !sinceParameter.matches("\\d{1,18}")) {
      return null;
    }
    return new Change.Seen(epoch, Long.parseLong(sinceParameter));
  }

  private static @Nullable String firstValue(Map<String, List<String>> parameters, String name) {
    List<String> values = parameters.get(name);
    return values == null || values.isEmpty() ? null : values.getFirst();
  }

  /**
   * Writes to one browser with the blocking API. The container's asynchronous API wakes two
   * platform threads for each frame, which costs more than the write.
   */
  private static final class SessionWire implements Wire {

    private final Session session;
    private final RemoteEndpoint.Basic remote;
    private final boolean acceptsCompression;
    private final Executor sendExecutor;

    SessionWire(Session session, Executor sendExecutor) {
      this.sendExecutor = sendExecutor;
      this.session = session;
      this.remote = session.getBasicRemote();
      this.acceptsCompression =
          session.getNegotiatedSubprotocol().equals(WebSocketFrame.PACKED_PROTOCOL);
    }

    @Override
    public void send(
        Supplier<@Nullable WebSocketFrame> next, Consumer<@Nullable Throwable> onComplete) {
      sendExecutor.execute(() -> onComplete.accept(writeFrame(next)));
    }

    /**
     * Returns any failure instead of throwing, so that the channel always completes; null on
     * success.
     */
    private @Nullable Throwable writeFrame(Supplier<@Nullable WebSocketFrame> next) {
      try {
        WebSocketFrame frame = next.get();
        if (frame != null) {
          writeFrame(frame);
        }
        return null;
      } catch (IOException | RuntimeException | OutOfMemoryError failure) {
        return failure;
      }
    }

    private void writeFrame(WebSocketFrame frame) throws IOException {
      Optional<ByteBuffer> compressed = acceptsCompression ? frame.compressed() : Optional.empty();
      if (compressed.isPresent()) {
        remote.sendBinary(compressed.get());
      } else {
        remote.sendText(frame.text());
      }
    }

    /** On a thread of its own, too: to say good-bye may have to wait for what is being written. */
    @Override
    public void close(int code, String reason) {
      Thread.ofVirtual().name("close").start(() -> closeSession(code, reason));
    }

    private void closeSession(int code, String reason) {
      try {
        session.close(new CloseReason(CloseReason.CloseCodes.getCloseCode(code), reason));
      } catch (IOException | IllegalStateException failure) {
        LOG.log(System.Logger.Level.DEBUG, "A WebSocket session was already closed", failure);
      }
    }
  }
}
