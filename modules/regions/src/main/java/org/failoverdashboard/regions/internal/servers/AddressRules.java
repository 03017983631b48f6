package org.failoverdashboard.regions.internal.servers;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.regions.api.network.ForbiddenAddresses;
import org.failoverdashboard.regions.api.network.Network;

/**
 * Which servers may be connected to at all: whoever may declare a node could otherwise have the
 * program knock at any door of its network.
 *
 * <p>Never those of {@link ForbiddenAddresses}. Where a list is configured, nothing else than what
 * it names.
 */
@Dependent
final class AddressRules {
  private final List<String> names;
  private final List<Network> networks;

  @Inject
  AddressRules(@ConfigProperty(name = "failover.nodes.allowed") Optional<List<String>> allowed) {
    this(allowed.orElse(List.of()));
  }

  /**
   * @param allowed networks ({@code 10.0.0.0/8}), names, and ends of names ({@code *.example.com});
   *     empty for all
   * @throws IllegalArgumentException when one of them is none of these
   */
  AddressRules(List<String> allowed) {
    List<String> given = allowed.stream().map(String::strip).filter(s -> !s.isEmpty()).toList();
    this.networks = given.stream().filter(s -> s.contains("/")).map(Network::parse).toList();
    this.names =
        given.stream()
            .filter(s -> !s.contains("/"))
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
  }

  /**
   * Why that host is refused, a sentence; empty when it is not. One whose address nobody knows yet
   * is refused only where a list does not name it.
   */
  Optional<String> refusal(String host) {
    InetAddress[] addresses;
    try {
      addresses = InetAddress.getAllByName(host);
    } catch (UnknownHostException unresolved) {
      return unlisted(host, false);
    }
    return ForbiddenAddresses.refusal(host, addresses)
        .or(() -> unlisted(host, Stream.of(addresses).allMatch(this::inNetwork)));
  }

  private Optional<String> unlisted(String host, boolean inNetworks) {
    boolean everything = names.isEmpty() && networks.isEmpty();
    return everything || inNetworks || named(host)
        ? Optional.empty()
        : Optional.of(
            host
                + ": not among the addresses that FAILOVER_NODES_ALLOWED names; ask whoever runs"
                + " this");
  }

  private boolean named(String host) {
    String lower = host.toLowerCase(Locale.ROOT);
    return names.stream()
        .anyMatch(
            name -> name.startsWith("*.") ? lower.endsWith(name.substring(1)) : lower.equals(name));
  }

  private boolean inNetwork(InetAddress address) {
    return networks.stream().anyMatch(network -> network.holds(address));
  }
}
