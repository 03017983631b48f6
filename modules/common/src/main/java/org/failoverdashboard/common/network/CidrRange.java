package org.failoverdashboard.common.network;

import java.net.InetAddress;

/** An IP address range in CIDR form. It performs no DNS lookups. */
public record CidrRange(InetAddress begin, int bits) {
  /**
   * @param text for example {@code 10.0.0.0/8}
   * @throws IllegalArgumentException if the range is invalid
   */
  public static CidrRange parse(String text) {
    int slash = text.indexOf('/');
    InetAddress begin = InetAddress.ofLiteral(text.substring(0, slash));
    int bits = Integer.parseInt(text.substring(slash + 1));
    if (bits < 0 || bits > begin.getAddress().length * 8) {
      throw new IllegalArgumentException(text + " is not a valid CIDR range");
    }
    return new CidrRange(begin, bits);
  }

  /** Creates a range from an address and a netmask such as {@code 255.0.0.0}. */
  public static CidrRange masked(String begin, String mask) {
    int bits = 0;
    for (byte part : InetAddress.ofLiteral(mask).getAddress()) {
      bits += Integer.bitCount(part & 0xFF);
    }
    return new CidrRange(InetAddress.ofLiteral(begin), bits);
  }

  /** Whether an IP literal is a loopback address. */
  public static boolean isLoopback(String address) {
    return InetAddress.ofLiteral(address).isLoopbackAddress();
  }

  public boolean contains(String address) {
    return contains(InetAddress.ofLiteral(address));
  }

  public boolean contains(InetAddress address) {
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
