package org.failoverdashboard.web.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections that send their request as slowly as they can (slow loris). */
@Tag("access")
final class SlowSendersIT {
  private static final int CONNECTIONS = 1_000;
  private static final int ROUNDS = 5;
  private static final String PARTIAL_HEADERS =
      "GET /api/v1/me HTTP/1.1\r\nHost: localhost\r\nX-Slow: ";
  private static final String PARTIAL_ANONYMOUS_POST =
      "POST /api/v1/users HTTP/1.1\r\nHost: localhost\r\n"
          + "Content-Type: application/json\r\nContent-Length: 10000\r\n\r\n";
  private static final String PARTIAL_FORM = partialForm("/login.xhtml");

  /** Of one address. */
  private static final int MAX_PENDING_FORMS = 6;

  private final RunningSystem system = RunningSystem.get();
  private final Visitor admin = new Staff(system.dashboard().program()).admin();
  private final List<SocketChannel> slowClients = new ArrayList<>();

  @AfterEach
  void closeConnections() throws IOException {
    for (SocketChannel channel : slowClients) {
      channel.close();
    }
  }

  @Test
  void staysResponsiveWithUnfinishedHeaders() throws Exception {
    openConnections(CONNECTIONS, PARTIAL_HEADERS);

    assertResponsive();
  }

  @Test
  void staysResponsiveWithUnfinishedForms() throws Exception {
    openConnections(CONNECTIONS / 10, PARTIAL_FORM);

    assertResponsive();
  }

  /**
   * Whatever a stranger can reach: a form is read wherever it is sent, and needs no place for it.
   */
  @ParameterizedTest
  @ValueSource(strings = {"/login.xhtml", "/.well-known/jwks.json", "/oidc/sign-in"})
  void limitsUnfinishedFormUploadsOnEveryPath(String path) throws Exception {
    int connections = 5 * MAX_PENDING_FORMS;
    openConnections(connections, partialForm(path));

    system.awaitCondition(
        "the refusal of all but a few",
        () -> {
          slowClients.removeIf(SlowSendersIT::isRefused);
          return slowClients.size() <= MAX_PENDING_FORMS;
        });
  }

  private static boolean isRefused(SocketChannel channel) {
    ByteBuffer buffer = ByteBuffer.allocate(4_096);
    try {
      int count = channel.read(buffer);
      boolean refused =
          count > 0 && new String(buffer.array(), 0, count, US_ASCII).contains(" 429 ");
      if (refused) {
        close(channel);
      }
      return refused;
    } catch (IOException reset) {
      return false;
    }
  }

  private static String partialForm(String path) {
    return "POST %s HTTP/1.1\r\nHost: localhost\r\nAccept: text/html\r\n".formatted(path)
        + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 10000\r\n\r\n";
  }

  @Test
  void staysResponsiveWithUnfinishedAnonymousBodies() throws Exception {
    openConnections(CONNECTIONS / 10, PARTIAL_ANONYMOUS_POST);

    assertResponsive();
  }

  @Test
  void disconnectsStalledClients() throws Exception {
    openConnections(CONNECTIONS / 10, PARTIAL_HEADERS);
    openConnections(CONNECTIONS / 10, PARTIAL_FORM);

    system.awaitCondition(
        "the end of those who send nothing more",
        () -> slowClients.stream().allMatch(SlowSendersIT::isDisconnected));
  }

  private void assertResponsive() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      slowClients.stream().filter(SocketChannel::isOpen).forEach(SlowSendersIT::sendOneByte);
      assertThat(admin.rest("GET", "/me", "").statusCode()).isEqualTo(200);
      assertThat(admin.page("/login.xhtml").statusCode()).isEqualTo(200);
    }
  }

  /** The server may have closed the connection because there are too many. */
  private static void sendOneByte(SocketChannel channel) {
    try {
      channel.write(ByteBuffer.wrap(new byte[] {'a'}));
    } catch (IOException disconnected) {
      close(channel);
    }
  }

  private void openConnections(int count, String partialRequest) throws IOException {
    URI serverUri = system.dashboard().program().uri();
    for (int i = 0; i < count; i++) {
      SocketChannel channel =
          SocketChannel.open(new InetSocketAddress(serverUri.getHost(), serverUri.getPort()));
      slowClients.add(channel);
      channel.write(ByteBuffer.wrap(partialRequest.getBytes(US_ASCII)));
      channel.configureBlocking(false);
    }
  }

  /** Ignores any response that arrives before the connection is closed. */
  private static boolean isDisconnected(SocketChannel channel) {
    ByteBuffer buffer = ByteBuffer.allocate(4_096);
    try {
      int count = channel.isOpen() ? channel.read(buffer) : -1;
      while (count > 0) {
        count = channel.read(buffer.clear());
      }
      if (count < 0) {
        channel.close();
      }
      return count < 0;
    } catch (IOException reset) {
      close(channel);
      return true;
    }
  }

  private static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
