package org.failoverdashboard.common.network;

import java.net.InetAddress;

/** An IP address range in CIDR form. It performs no DNS lookups. */
public record CidrRange(InetAddress begin, int bits) {
  /**
   * @param text for example {@code 10.0.0.0/8}
   * @throws IllegalArgumentException if the range is invalid
   */
  public static CidrRange parse(String text) {
    int slashIndex = text.indexOf('/');
    InetAddress networkAddress = InetAddress.ofLiteral(text.substring(0, slashIndex));
    int prefixLength = Integer.parseInt(text.substring(slashIndex + 1));
    if (prefixLength < 0 || prefixLength > networkAddress.getAddress().length * 8) {
      throw new IllegalArgumentException(text + " is not a valid CIDR range");
    }
    return new CidrRange(networkAddress, prefixLength);
  }

  /** Creates a range from an address and a netmask such as {@code 255.0.0.0}. */
  public static CidrRange masked(String address, String mask) {
    int prefixLength = 0;
    for (byte octet : InetAddress.ofLiteral(mask).getAddress()) {
      prefixLength += Integer.bitCount(octet & 0xFF);
    }
    return new CidrRange(InetAddress.ofLiteral(address), prefixLength);
  }

  /** Whether an IP literal is a loopback address. */
  public static boolean isLoopback(String address) {
    return InetAddress.ofLiteral(address).isLoopbackAddress();
  }

  public boolean contains(String address) {
    return contains(InetAddress.ofLiteral(address));
  }

  public boolean contains(InetAddress address) {
    byte[] networkBytes = begin.getAddress();
    byte[] addressBytes = address.getAddress();
    if (networkBytes.length != addressBytes.length) {
      return false;
    }
    for (int bitIndex = 0; bitIndex < bits; bitIndex++) {
      int mask = 0x80 >> (bitIndex % 8);
      if ((networkBytes[bitIndex / 8] & mask) != (addressBytes[bitIndex / 8] & mask)) {
        return false;
      }
    }
    return true;
  }
}
