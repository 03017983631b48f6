package org.failoverdashboard.common.network;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Identifies addresses that Failover Dashboard never connects to: cloud metadata services, and
 * link-local, multicast and wildcard addresses.
 */
public final class ForbiddenAddresses {
  /** The metadata addresses of AWS, Alibaba Cloud and Azure that are not link-local. */
  private static final Set<InetAddress> METADATA_ADDRESSES =
      Set.of(
          InetAddress.ofLiteral("fd00:ec2::254"),
          InetAddress.ofLiteral("100.100.100.200"),
          InetAddress.ofLiteral("168.63.129.16"));

  private ForbiddenAddresses() {}

  /** Returns why a host is forbidden, or empty if it is allowed or does not resolve. */
  public static Optional<String> refusal(String host) {
    try {
      return refusal(host, InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Returns why a host with these addresses is forbidden, or empty if it is allowed. */
  public static Optional<String> refusal(String host, InetAddress... addresses) {
    return Stream.of(addresses).anyMatch(ForbiddenAddresses::isForbidden)
        ? Optional.of(
            host + ": link-local, multicast, wildcard and cloud metadata addresses are not allowed")
        : Optional.empty();
  }

  private static boolean isForbidden(InetAddress address) {
    return address.isLinkLocalAddress()
        || address.isMulticastAddress()
        || address.isAnyLocalAddress()
        || METADATA_ADDRESSES.contains(address);
  }
}
