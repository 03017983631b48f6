package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortAllocatorTest {
  private static final long SEED = 20_261_123;

  @Test
  void returnsUniquePortsOutsideEphemeralRange() {
    PortAllocator ports = new PortAllocator(new Random(SEED));
    List<Integer> allocatedPorts = IntStream.range(0, 500).mapToObj(i -> ports.next()).toList();
    assertThat(allocatedPorts)
        .doesNotHaveDuplicates()
        .allMatch(port -> port >= 1024 && port < 32_768);
  }

  @Test
  void twoAllocatorsNeverReturnTheSamePort() {
    PortAllocator first = new PortAllocator(new Random(SEED));
    PortAllocator other = new PortAllocator(new Random(SEED));

    assertThat(IntStream.range(0, 200).map(i -> (i % 2 == 0 ? first : other).next()))
        .doesNotHaveDuplicates();
  }

  @Test
  void checkLeavesThePortFreeWhileProcessesStart() throws Exception {
    int port = PortAllocator.shared().next();
    FutureTask<Void> processes =
        new FutureTask<>(() -> {
          for (int i = 0; i < 200; i++) {
            new ProcessBuilder("true").start().waitFor();
          }
          return null;
        });
    Thread.ofPlatform().start(processes);

    do {
      assertThat(PortAllocator.isFree(port)).isTrue();
    } while (!processes.isDone());
    processes.get();
  }

  @Test
  void skipsAPortThatIsInUse() throws IOException {
    PortAllocator ports = new PortAllocator(new Random(SEED));
    int nextPort = ports.next() + 1;
    try (ServerSocket occupyingSocket =
        new ServerSocket(nextPort, 1, InetAddress.getLoopbackAddress())) {
      assertThat(PortAllocator.isFree(occupyingSocket.getLocalPort())).isFalse();
      assertThat(ports.next()).isNotEqualTo(nextPort);
    }
  }
}
