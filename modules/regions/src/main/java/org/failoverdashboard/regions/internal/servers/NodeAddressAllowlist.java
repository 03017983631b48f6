package org.failoverdashboard.regions.internal.servers;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.CidrRange;
import org.failoverdashboard.common.network.ForbiddenAddresses;
import org.failoverdashboard.common.settings.Setting;

/**
 * Restricts the addresses that nodes may have, to prevent server-side request forgery.
 *
 * <p>{@link ForbiddenAddresses} are always rejected. If an allowlist is configured, all unlisted
 * hosts are rejected too.
 */
@Dependent
final class NodeAddressAllowlist {
  private final List<String> allowedNames;
  private final List<CidrRange> allowedNetworks;

  /**
   * @param allowedHosts CIDR ranges, host names and wildcards such as {@code *.example.com}; empty
   *     allows all
   * @throws IllegalArgumentException if an entry is invalid
   */
  @Inject
  NodeAddressAllowlist(@Setting.Value(Setting.NODES_ALLOWED) List<String> allowedHosts) {
    List<String> entries =
        allowedHosts.stream().map(String::strip).filter(entry -> !entry.isEmpty()).toList();
    this.allowedNetworks =
        entries.stream().filter(entry -> entry.contains("/")).map(CidrRange::parse).toList();
    this.allowedNames =
        entries.stream()
            .filter(entry -> !entry.contains("/"))
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
  }

  /** Returns why a host is rejected, if it is. An unresolvable host is checked by name only. */
  Optional<String> rejectionReason(String host) {
    InetAddress[] addresses;
    try {
      addresses = InetAddress.getAllByName(host);
    } catch (UnknownHostException lookupFailure) {
      return checkAllowlist(host, false);
    }
    return ForbiddenAddresses.refusal(host, addresses)
        .or(() -> checkAllowlist(host, Stream.of(addresses).allMatch(this::inNetwork)));
  }

  private Optional<String> checkAllowlist(String host, boolean inNetworks) {
    boolean allowAll = allowedNames.isEmpty() && allowedNetworks.isEmpty();
    return allowAll || inNetworks || matchesName(host)
        ? Optional.empty()
        : Optional.of(
            host + ": not allowed by FAILOVER_NODES_ALLOWED; ask your administrator to add it");
  }

  private boolean matchesName(String host) {
    String lowerCaseHost = host.toLowerCase(Locale.ROOT);
    return allowedNames.stream()
        .anyMatch(name ->
            name.startsWith("*.")
                ? lowerCaseHost.endsWith(name.substring(1))
                : lowerCaseHost.equals(name));
  }

  private boolean inNetwork(InetAddress address) {
    return allowedNetworks.stream().anyMatch(cidrRange -> cidrRange.contains(address));
  }
}
