package org.failoverdashboard.common.network;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/** Finds the address by which other hosts know this one. */
public final class LocalAddress {
  private LocalAddress() {}

  /**
   * Returns the local address on the route to a server, ignoring NAT. Connecting a datagram socket
   * sends no packets (udp(7)).
   */
  public static String towards(HostPort server) {
    InetSocketAddress targetAddress = new InetSocketAddress(server.host(), server.port());
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(targetAddress);
      return formatAddress(socket.getLocalAddress());
    } catch (IOException | RuntimeException noRoute) {
      return any();
    }
  }

  /** Returns a local address, falling back to loopback. */
  public static String any() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(it -> !it.isLoopbackAddress() && !it.isLinkLocalAddress())
          .map(LocalAddress::formatAddress)
          .min((first, other) -> Boolean.compare(first.contains(":"), other.contains(":")))
          .orElse("127.0.0.1");
    } catch (SocketException socketFailure) {
      return "127.0.0.1";
    }
  }

  /** Without the name of the interface, which follows a percent sign. */
  private static String formatAddress(InetAddress address) {
    return address.getHostAddress().split("%", 2)[0];
  }
}
