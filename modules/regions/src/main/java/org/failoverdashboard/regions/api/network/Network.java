package org.failoverdashboard.regions.api.network;

import java.net.InetAddress;

/** Addresses that begin with the same bits. Names are never looked up. */
public record Network(InetAddress begin, int bits) {
  /**
   * @param text as {@code 10.0.0.0/8}
   * @throws IllegalArgumentException when it is no network
   */
  public static Network parse(String text) {
    int slash = text.indexOf('/');
    InetAddress begin = InetAddress.ofLiteral(text.substring(0, slash));
    int bits = Integer.parseInt(text.substring(slash + 1));
    if (bits < 0 || bits > begin.getAddress().length * 8) {
      throw new IllegalArgumentException(text + " is no network");
    }
    return new Network(begin, bits);
  }

  /** As {@code 10.0.0.0} and {@code 255.0.0.0}. */
  public static Network masked(String begin, String mask) {
    int bits = 0;
    for (byte part : InetAddress.ofLiteral(mask).getAddress()) {
      bits += Integer.bitCount(part & 0xFF);
    }
    return new Network(InetAddress.ofLiteral(begin), bits);
  }

  /** Whether that address is of this host itself. */
  public static boolean isLoopback(String address) {
    return InetAddress.ofLiteral(address).isLoopbackAddress();
  }

  public boolean holds(String address) {
    return holds(InetAddress.ofLiteral(address));
  }

  public boolean holds(InetAddress address) {
    byte[] one = begin.getAddress();
    byte[] other = address.getAddress();
    if (one.length != other.length) {
      return false;
    }
    for (int bit = 0; bit < bits; bit++) {
      int mask = 0x80 >> (bit % 8);
      if ((one[bit / 8] & mask) != (other[bit / 8] & mask)) {
        return false;
      }
    }
    return true;
  }
}
