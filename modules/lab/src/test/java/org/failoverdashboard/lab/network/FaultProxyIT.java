package org.failoverdashboard.lab.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("storage")
@Tag("fault")
class FaultProxyIT {
  private static final int TIMEOUT_MS = 10_000;
  private static final int SILENCE_MS = 200;

  private final Time time = new SystemTime();
  private EchoServer server;
  private FaultProxy proxy;

  @BeforeEach
  void open() throws IOException {
    server = new EchoServer();
    proxy = FaultProxy.forClients(server.address(), time);
  }

  @AfterEach
  void close() {
    proxy.close();
    server.close();
  }

  @Test
  void delaysTrafficInBothDirections() throws IOException {
    proxy.fault(LinkFault.delayed(Duration.ofMillis(50)));
    try (Socket client = connect(proxy.address())) {
      assertThat(fastestRoundTrip(client)).isGreaterThanOrEqualTo(100_000_000L);
    }
  }

  @Test
  void keepsOrderAndThroughputWhileDelayed() throws IOException {
    byte[] payload = new byte[8 << 20];
    new Random(20_261_123).nextBytes(payload);
    proxy.latency(Duration.ofMillis(50));
    try (Socket client = connect(proxy.address())) {
      Thread.ofVirtual().start(() -> send(client, payload));
      long start = time.nanoTime();
      assertThat(client.getInputStream().readNBytes(payload.length)).isEqualTo(payload);
      // 128 chunks, each delayed for itself, would take 6.4 s.
      assertThat(time.nanoTime() - start).isLessThan(Duration.ofSeconds(4).toNanos());
    }
  }

  @Test
  void jitterDelaysPacketsWithoutReordering() throws IOException {
    byte[] payload = new byte[50];
    new Random(20_261_124).nextBytes(payload);
    proxy.jitter(Duration.ofMillis(40), new Random(7));
    try (Socket client = connect(proxy.address())) {
      long start = time.nanoTime();
      for (byte value : payload) {
        send(client, new byte[] {value});
      }
      assertThat(client.getInputStream().readNBytes(payload.length)).isEqualTo(payload);
      assertThat(time.nanoTime() - start).isGreaterThan(Duration.ofMillis(20).toNanos());
      proxy.jitter(Duration.ZERO, new Random(7));
      assertThat(fastestRoundTrip(client)).isLessThan(Duration.ofMillis(20).toNanos());
    }
  }

  @Test
  void keepsPacketOrderWhenTheDelayEnds() throws IOException {
    try (Socket client = connect(proxy.address())) {
      proxy.fault(LinkFault.delayed(Duration.ofMillis(100)));
      send(client, new byte[] {1});
      proxy.heal();
      send(client, new byte[] {2});
      assertThat(client.getInputStream().readNBytes(2)).containsExactly(1, 2);
    }
  }

  @Test
  void throttlesBandwidth() throws IOException {
    proxy.fault(LinkFault.throttled(100_000));
    try (Socket client = connect(proxy.address())) {
      long start = time.nanoTime();
      send(client, new byte[50_000]);
      client.getInputStream().readNBytes(50_000);
      assertThat(time.nanoTime() - start).isGreaterThan(Duration.ofMillis(500).toNanos());
    }
  }

  @Test
  void cutResetsExistingAndNewConnections() throws IOException {
    try (Socket client = connect(proxy.address())) {
      roundTrip(client);
      proxy.fault(LinkFault.CUT);
      assertThatThrownBy(() -> client.getInputStream().read()).hasMessageContaining("reset");
    }
    assertClosedByPeer(proxy.address());
    proxy.heal();
    try (Socket client = connect(proxy.address())) {
      roundTrip(client);
    }
  }

  @Test
  void buffersDataDuringSilenceAndDeliversItLater() throws IOException {
    try (Socket existingSocket = connect(proxy.address())) {
      roundTrip(existingSocket);
      proxy.fault(LinkFault.SILENT);
      try (Socket newSocket = connect(proxy.address())) {
        assertSilent(existingSocket);
        assertSilent(newSocket);
        proxy.heal();
        assertThat(existingSocket.getInputStream().read()).isEqualTo('?');
        assertThat(newSocket.getInputStream().read()).isEqualTo('?');
      }
    }
  }

  @Test
  void silentFaultCanAffectOnlyOneDirection() throws IOException {
    try (Socket client = connect(proxy.address())) {
      roundTrip(client);
      proxy.fault(LinkFault.SILENT_FROM_SERVER);
      assertSilent(client);
      proxy.heal();
      assertThat(client.getInputStream().read()).isEqualTo('?');
    }
  }

  @Test
  void silentFaultHidesServerShutdownFromClient() throws IOException {
    try (Socket client = connect(proxy.address())) {
      roundTrip(client);
      proxy.fault(LinkFault.SILENT);
      server.close();
      assertSilent(client);
    }
  }

  @Test
  void propagatesServerShutdownImmediately() throws IOException {
    try (Socket client = connect(proxy.address())) {
      roundTrip(client);
      server.close();
      assertThat(isClosedByPeer(client)).isTrue();
    }
    assertClosedByPeer(proxy.address());
  }

  @Test
  void distinguishesPeersByApplicationName() throws IOException {
    try (FaultProxy replicationProxy = FaultProxy.forReplication(server.address(), time);
        Socket nearSocket = connect(replicationProxy.address());
        Socket farSocket = connect(replicationProxy.address())) {
      byte[] nearStartupPacket = startupPacket("near");
      byte[] farStartupPacket = startupPacket("far");
      send(nearSocket, nearStartupPacket);
      send(farSocket, farStartupPacket);
      assertThat(nearSocket.getInputStream().readNBytes(nearStartupPacket.length))
          .isEqualTo(nearStartupPacket);
      assertThat(farSocket.getInputStream().readNBytes(farStartupPacket.length))
          .isEqualTo(farStartupPacket);
      replicationProxy.latency("far", Duration.ofMillis(50));
      replicationProxy.fault("near", LinkFault.CUT);
      assertThat(isClosedByPeer(nearSocket)).isTrue();
      assertThat(fastestRoundTrip(farSocket)).isGreaterThan(100_000_000);
    }
  }

  private static byte[] startupPacket(String name) throws IOException {
    byte[] parameters =
        ("user\0failover\0application_name\0" + name + "\0\0").getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream data = new DataOutputStream(bytes);
    data.writeInt(parameters.length + 8);
    data.writeInt(3 << 16);
    data.write(parameters);
    return bytes.toByteArray();
  }

  private static Socket connect(HostPort address) throws IOException {
    Socket socket = new Socket(address.host(), address.port());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    return socket;
  }

  private long fastestRoundTrip(Socket socket) throws IOException {
    long fastestNanos = Long.MAX_VALUE;
    long limit = time.nanoTime() + Duration.ofSeconds(1).toNanos();
    while (time.nanoTime() - limit < 0) {
      long start = time.nanoTime();
      roundTrip(socket);
      fastestNanos = Math.min(fastestNanos, time.nanoTime() - start);
    }
    return fastestNanos;
  }

  private static void roundTrip(Socket socket) throws IOException {
    send(socket, new byte[] {'!'});
    assertThat(socket.getInputStream().read()).isEqualTo('!');
  }

  private static void send(Socket socket, byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void assertSilent(Socket socket) throws IOException {
    send(socket, new byte[] {'?'});
    socket.setSoTimeout(SILENCE_MS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(TIMEOUT_MS);
  }

  private static void assertClosedByPeer(HostPort address) {
    try (Socket socket = connect(address)) {
      assertThat(isClosedByPeer(socket)).isTrue();
    } catch (IOException e) {
      assertThat(e).isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  /** Whether the other side ends the connection: by an end of the stream or by a reset. */
  private static boolean isClosedByPeer(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
