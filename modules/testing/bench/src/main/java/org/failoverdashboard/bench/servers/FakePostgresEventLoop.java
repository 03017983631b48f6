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
import java.util.List;

/** The event loop that serves all fake PostgreSQL servers. */
final class FakePostgresEventLoop implements AutoCloseable {
  private static final int BUFFER = 1 << 16;
  private static final byte[] NOTHING = {};

  /** Every node may be connected to at once. */
  private static final int BACKLOG = 4_096;

  private final Selector selector;
  private final ByteBuffer heard = ByteBuffer.allocateDirect(BUFFER);
  private final ByteBuffer said = ByteBuffer.allocateDirect(BUFFER);
  private final ServerMessages say = new ServerMessages(said);
  private final Thread thread = Thread.ofPlatform().daemon().name("stand-ins").unstarted(this::run);
  private volatile boolean ended;

  /** A session, and the beginning of a message of which the rest has not come yet. */
  private static final class Client {
    final StandInSession session;
    byte[] begun = NOTHING;

    Client(StandInSession session) {
      this.session = session;
    }
  }

  FakePostgresEventLoop() {
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the fake servers", e);
    }
  }

  void start(List<FakePostgres> servers) throws IOException {
    for (FakePostgres server : servers) {
      ServerSocketChannel listening = ServerSocketChannel.open();
      listening.configureBlocking(false);
      listening.register(selector, SelectionKey.OP_ACCEPT, server);
      listening.bind(new InetSocketAddress("0.0.0.0", server.port()), BACKLOG);
    }
    thread.start();
  }

  private void run() {
    try {
      while (!ended) {
        selector.select(this::serve);
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("The fake servers have stopped", e);
    }
  }

  private void serve(SelectionKey key) {
    try {
      if (key.attachment() instanceof FakePostgres server) {
        accept((ServerSocketChannel) key.channel(), server);
      } else if (!converse((SocketChannel) key.channel(), (Client) key.attachment())) {
        key.channel().close();
      }
    } catch (IOException | BufferUnderflowException | BufferOverflowException gone) {
      end(key);
    }
  }

  /** Only this machine is answered, as by the real servers. */
  private void accept(ServerSocketChannel listening, FakePostgres server) throws IOException {
    SocketChannel channel = listening.accept();
    if (channel == null) {
      return;
    }
    if (!((InetSocketAddress) channel.getRemoteAddress()).getAddress().isLoopbackAddress()) {
      channel.close();
      return;
    }
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.register(selector, SelectionKey.OP_READ, new Client(new StandInSession(server, say)));
  }

  /** Returns false when it is over, also for one that does not read what it asked for. */
  private boolean converse(SocketChannel channel, Client client) throws IOException {
    heard.clear().put(client.begun);
    if (channel.read(heard) <= 0) {
      return false;
    }
    said.clear();
    boolean goesOn = client.session.hear(heard.flip());
    client.begun = heard.hasRemaining() ? new byte[heard.remaining()] : NOTHING;
    heard.get(client.begun);
    channel.write(said.flip());
    return goesOn && !said.hasRemaining();
  }

  private static void end(SelectionKey key) {
    if (key.attachment() instanceof FakePostgres) {
      return;
    }
    try {
      key.channel().close();
    } catch (IOException alreadyGone) {
      key.cancel();
    }
  }

  /** Returns when nobody listens any more. */
  @Override
  public void close() {
    if (ended) {
      return;
    }
    ended = true;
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
    private static final int ENCRYPTION_BY_TLS = 80_877_103;
    private static final int ENCRYPTION_BY_GSS = 80_877_104;
    private static final int PROTOCOL = 3;

    private final ServerMessages say;
    private final FakePostgresStatements statements;
    private boolean signedIn;

    StandInSession(FakePostgres server, ServerMessages say) {
      this.say = say;
      this.statements = new FakePostgresStatements(server, say);
    }

    /**
     * Answers every whole message and leaves the beginning of the next.
     *
     * @return false when the session is over
     */
    boolean hear(ByteBuffer heard) {
      while (true) {
        int typeBytes = signedIn ? 1 : 0;
        if (heard.remaining() < typeBytes + Integer.BYTES) {
          return true;
        }
        int length = heard.getInt(heard.position() + typeBytes);
        int end = heard.position() + typeBytes + length;
        if (length >= Integer.BYTES && end > heard.limit()) {
          return true;
        }
        if (length < Integer.BYTES || !answer(heard)) {
          return false;
        }
        heard.position(end);
      }
    }

    private boolean answer(ByteBuffer heard) {
      if (!signedIn) {
        heard.getInt();
        return greet(heard.getInt());
      }
      char type = (char) heard.get();
      heard.getInt();
      return statements.answer(type, heard);
    }

    /** A request to cancel something may come first, too: nothing here takes long enough for it. */
    private boolean greet(int wanted) {
      if (wanted == ENCRYPTION_BY_TLS || wanted == ENCRYPTION_BY_GSS) {
        say.noEncryption();
        return true;
      }
      if (wanted >>> 16 != PROTOCOL) {
        return false;
      }
      say.signedIn();
      say.ready('I');
      signedIn = true;
      return true;
    }
  }
}
