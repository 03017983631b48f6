package org.failoverdashboard.bench.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.common.time.Time;

/** The event loop that serves all fake PostgreSQL servers. */
final class FakePostgresEventLoop implements AutoCloseable {
  private static final int BUFFER_SIZE = 1 << 16;
  private static final byte[] NO_BYTES = {};
  private static final Duration TICK = Duration.ofMillis(2);
  private static final Duration WAIT_POLL_INTERVAL = Duration.ofMillis(20);

  /** Every node may be connected to at once. */
  private static final int ACCEPT_BACKLOG = 4_096;

  private final Selector selector;
  private final ByteBuffer input = ByteBuffer.allocateDirect(BUFFER_SIZE);
  private final ByteBuffer outputBuffer = ByteBuffer.allocateDirect(BUFFER_SIZE);
  private final ServerMessages messages = new ServerMessages(outputBuffer);
  private final Thread thread = Thread.ofPlatform().daemon().name("stand-ins").unstarted(this::run);
  private final Queue<Reply> replies =
      new PriorityQueue<>(Comparator.comparingLong(Reply::dueNanos));
  private final Duration roundTrip;
  private final Time time;
  private volatile boolean stopped;

  /** A session, and the beginning of a message of which the rest has not come yet. */
  private static final class Client {
    final StandInSession session;
    byte[] partialMessage = NO_BYTES;

    Client(StandInSession session) {
      this.session = session;
    }
  }

  private record Reply(SelectionKey key, StandInSession session, ByteBuffer bytes, long dueNanos) {}

  /**
   * @param roundTrip delays each response; if zero, no statement waits either
   */
  FakePostgresEventLoop(Duration roundTrip, Time time) {
    this.roundTrip = roundTrip;
    this.time = time;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the fake servers", e);
    }
  }

  void start(List<FakePostgres> servers) throws IOException {
    for (FakePostgres server : servers) {
      ServerSocketChannel serverChannel = ServerSocketChannel.open();
      serverChannel.configureBlocking(false);
      serverChannel.register(selector, SelectionKey.OP_ACCEPT, server);
      serverChannel.bind(
          new InetSocketAddress(server.replication().address().host(), server.port()),
          ACCEPT_BACKLOG);
    }
    thread.start();
  }

  private void run() {
    try {
      while (!stopped) {
        if (roundTrip.isZero()) {
          selector.select(this::handleReadyKey);
        } else {
          // Fewer wake-ups leave more of the CPU to the instances.
          LockSupport.parkNanos(TICK.toNanos());
          selector.selectNow(this::handleReadyKey);
          sendDueReplies();
        }
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("The fake servers have stopped", e);
    }
  }

  private void sendDueReplies() {
    long now = time.nanoTime();
    while (!replies.isEmpty() && replies.element().dueNanos() <= now) {
      Reply reply = replies.remove();
      if (!reply.key().isValid() || reply.session().server.replication().isIsolated()) {
        continue;
      }
      try {
        if (reply.session().statements.hasCompleted()) {
          ((SocketChannel) reply.key().channel()).write(reply.bytes());
        } else {
          replies.add(
              new Reply(
                  reply.key(), reply.session(), reply.bytes(), now + WAIT_POLL_INTERVAL.toNanos()));
        }
      } catch (IOException _) {
        closeConnection(reply.key());
      }
    }
  }

  private void handleReadyKey(SelectionKey key) {
    try {
      if (key.attachment() instanceof FakePostgres server) {
        accept((ServerSocketChannel) key.channel(), server);
      } else if (!exchangeMessages((SocketChannel) key.channel(), (Client) key.attachment())) {
        key.channel().close();
      }
    } catch (IOException | BufferUnderflowException | BufferOverflowException failure) {
      closeConnection(key);
    }
  }

  /** Only this machine is answered, as by the real servers. */
  private void accept(ServerSocketChannel serverChannel, FakePostgres server) throws IOException {
    SocketChannel channel = serverChannel.accept();
    if (channel == null) {
      return;
    }
    if (!((InetSocketAddress) channel.getRemoteAddress()).getAddress().isLoopbackAddress()) {
      channel.close();
      return;
    }
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.register(
        selector, SelectionKey.OP_READ, new Client(new StandInSession(server, messages)));
  }

  /** Returns false when it is over, also for one that does not read what it asked for. */
  private boolean exchangeMessages(SocketChannel channel, Client client) throws IOException {
    input.clear().put(client.partialMessage);
    if (channel.read(input) <= 0) {
      return false;
    }
    if (client.session.server.replication().isIsolated()) {
      return true;
    }
    outputBuffer.clear();
    boolean keepOpen = client.session.processInput(input.flip());
    client.partialMessage = input.hasRemaining() ? new byte[input.remaining()] : NO_BYTES;
    input.get(client.partialMessage);
    if (roundTrip.isZero()) {
      channel.write(outputBuffer.flip());
    } else {
      ByteBuffer bytes =
          ByteBuffer.allocate(outputBuffer.position()).put(outputBuffer.flip()).flip();
      replies.add(
          new Reply(
              channel.keyFor(selector),
              client.session,
              bytes,
              time.nanoTime() + roundTrip.toNanos()));
    }
    return keepOpen && !outputBuffer.hasRemaining();
  }

  private static void closeConnection(SelectionKey key) {
    if (key.attachment() instanceof FakePostgres) {
      return;
    }
    try {
      key.channel().close();
    } catch (IOException closeFailure) {
      key.cancel();
    }
  }

  /** Returns after the listening sockets are closed. */
  @Override
  public void close() {
    if (stopped) {
      return;
    }
    stopped = true;
    selector.wakeup();
    try {
      thread.join();
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** One client's session with a stand-in, from the first byte to the last. */
  private static final class StandInSession {
    private static final int SSL_REQUEST_CODE = 80_877_103;
    private static final int GSS_REQUEST_CODE = 80_877_104;
    private static final int PROTOCOL_VERSION = 3;

    private final ServerMessages messages;
    private final FakePostgresStatements statements;
    private final FakePostgres server;
    private boolean authenticated;

    StandInSession(FakePostgres server, ServerMessages messages) {
      this.server = server;
      this.messages = messages;
      this.statements = new FakePostgresStatements(server, messages);
    }

    /**
     * Answers every whole message and leaves the beginning of the next.
     *
     * @return false when the session is over
     */
    boolean processInput(ByteBuffer input) {
      while (true) {
        int typeBytes = authenticated ? 1 : 0;
        if (input.remaining() < typeBytes + Integer.BYTES) {
          return true;
        }
        int messageLength = input.getInt(input.position() + typeBytes);
        int messageEnd = input.position() + typeBytes + messageLength;
        if (messageLength >= Integer.BYTES && messageEnd > input.limit()) {
          return true;
        }
        if (messageLength < Integer.BYTES || !handleMessage(input)) {
          return false;
        }
        input.position(messageEnd);
      }
    }

    private boolean handleMessage(ByteBuffer input) {
      if (!authenticated) {
        input.getInt();
        return handleStartup(input.getInt());
      }
      char messageType = (char) input.get();
      input.getInt();
      return statements.handleMessage(messageType, input);
    }

    /** A request to cancel something may come first, too: nothing here takes long enough for it. */
    private boolean handleStartup(int requestCode) {
      if (requestCode == SSL_REQUEST_CODE || requestCode == GSS_REQUEST_CODE) {
        messages.rejectEncryption();
        return true;
      }
      if (requestCode >>> 16 != PROTOCOL_VERSION) {
        return false;
      }
      messages.authenticationOk();
      messages.readyForQuery('I');
      authenticated = true;
      return true;
    }
  }
}
