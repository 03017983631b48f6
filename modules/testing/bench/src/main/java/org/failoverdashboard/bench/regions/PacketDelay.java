package org.failoverdashboard.bench.regions;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandleProxies;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Delays the IP packets between the regions, so that handshakes and TCP slow start take their real
 * time. It uses a TUN device, because not every kernel has netem.
 */
public final class PacketDelay {
  private static final int O_RDWR = 2;
  private static final long TUNSETIFF = 0x400454CA;
  private static final short IFF_TUN_NO_PI = 0x1001;
  private static final int MTU = 9_000;

  /** open(2). */
  public interface Open {
    int call(MemorySegment path, int flags);
  }

  /** ioctl(2). */
  public interface Ioctl {
    int call(int descriptor, long request, MemorySegment argument);
  }

  /** read(2) and write(2). */
  public interface Transfer {
    long call(int descriptor, MemorySegment buffer, long length);
  }

  private static final FunctionDescriptor READ_WRITE_SIGNATURE =
      FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);

  private final Transfer nativeRead = bindFunction(Transfer.class, "read", READ_WRITE_SIGNATURE);
  private final Transfer nativeWrite = bindFunction(Transfer.class, "write", READ_WRITE_SIGNATURE);
  private final Arena arena = Arena.ofAuto();
  private final MemorySegment sendBuffer = arena.allocate(MTU);
  private final ScheduledExecutorService sender =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final List<Integer> roundTripMillis;
  private final int tunFd;
  private volatile Predicate<byte[]> filter = _ -> true;

  private PacketDelay(List<Integer> roundTripMillis) {
    this.roundTripMillis = roundTripMillis;
    tunFd =
        bindFunction(Open.class, "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT))
            .call(arena.allocateFrom("/dev/net/tun"), O_RDWR);
    // struct ifreq: a name of 16 bytes, then the flags.
    MemorySegment ioctlRequest = arena.allocate(40, 8);
    ioctlRequest.setString(0, "delay");
    ioctlRequest.set(JAVA_SHORT, 16, IFF_TUN_NO_PI);
    if (bindFunction(
                Ioctl.class, "ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS))
            .call(tunFd, TUNSETIFF, ioctlRequest)
        != 0) {
      throw new LauncherException(
          "Cannot create a TUN device for the packet delay. Allow access to /dev/net/tun, or use --round-trips 0,0,0.");
    }
  }

  /**
   * Creates the device {@code delay}, which lasts until this process exits.
   *
   * @param roundTripMillis between the regions 1 and 2, 1 and 3, and 2 and 3
   */
  public static PacketDelay start(List<Integer> roundTripMillis) {
    PacketDelay delay = new PacketDelay(roundTripMillis);
    Thread.ofPlatform().daemon().name("packet-delay").start(delay::receivePackets);
    return delay;
  }

  /** One thread applies the filter, after the delay. */
  void filter(Predicate<byte[]> admits) {
    filter = admits;
  }

  private void receivePackets() {
    MemorySegment incoming = arena.allocate(MTU);
    while (true) {
      byte[] packet = incoming.asSlice(0, nativeRead.call(tunFd, incoming, MTU)).toArray(JAVA_BYTE);
      // Region N has the address 10.0.N.2. An IPv4 header has the source at byte 12 and the
      // destination at 16.
      int link = packet[14] + packet[18] - 3;
      if (packet[12] == 10 && packet[16] == 10 && link >= 0 && link < roundTripMillis.size()) {
        var _ =
            sender.schedule(
                () -> sendPacket(packet), roundTripMillis.get(link) * 500L, TimeUnit.MICROSECONDS);
      }
    }
  }

  private void sendPacket(byte[] packet) {
    if (filter.test(packet)) {
      nativeWrite.call(tunFd, sendBuffer.copyFrom(MemorySegment.ofArray(packet)), packet.length);
    }
  }

  static <T> T bindFunction(Class<T> type, String name, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return MethodHandleProxies.asInterfaceInstance(
        type, linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature));
  }
}
