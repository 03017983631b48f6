package org.failoverdashboard.regions.api.network;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Addresses that the program never connects to, whoever names them: those that clouds answer with
 * their machines' secrets (link-local and a few more), multicast and the unspecified one.
 */
public final class ForbiddenAddresses {
  /** Amazon's, Alibaba's and Azure's; most others' are link-local. */
  private static final Set<InetAddress> METADATA =
      Set.of(
          InetAddress.ofLiteral("fd00:ec2::254"),
          InetAddress.ofLiteral("100.100.100.200"),
          InetAddress.ofLiteral("168.63.129.16"));

  private ForbiddenAddresses() {}

  /** Why that host is refused, a sentence; empty when it is not, or nobody knows its address. */
  public static Optional<String> refusal(String host) {
    try {
      return refusal(host, InetAddress.getAllByName(host));
    } catch (UnknownHostException unresolved) {
      return Optional.empty();
    }
  }

  /** Why a host with these addresses is refused, a sentence; empty when it is not. */
  public static Optional<String> refusal(String host, InetAddress... addresses) {
    return Stream.of(addresses).anyMatch(ForbiddenAddresses::holds)
        ? Optional.of(
            host + ": addresses of this kind are never connected to; they belong to no server")
        : Optional.empty();
  }

  private static boolean holds(InetAddress address) {
    return address.isLinkLocalAddress()
        || address.isMulticastAddress()
        || address.isAnyLocalAddress()
        || METADATA.contains(address);
  }
}
