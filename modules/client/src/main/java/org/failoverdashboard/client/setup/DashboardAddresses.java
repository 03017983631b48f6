package org.failoverdashboard.client.setup;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.CidrRange;

/** Decides from which addresses pg_hba.conf admits Failover Dashboard. */
final class DashboardAddresses {
  private DashboardAddresses() {}

  static boolean isValid(String address) {
    try {
      CidrRange.parse(toCidr(address));
      return address.matches("[0-9a-fA-F:.]+(/\\d+)?");
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  static String toCidr(String address) {
    if (address.contains("/")) {
      return address;
    }
    return address + (address.contains(":") ? "/128" : "/32");
  }

  /** Adds the responding instance's addresses, unless a range already contains them. */
  static List<String> merge(List<String> given, List<String> detected) {
    List<CidrRange> ranges = given.stream().map(it -> CidrRange.parse(toCidr(it))).toList();
    return Stream.concat(
            given.stream(),
            detected.stream().filter(it -> ranges.stream().noneMatch(range -> range.contains(it))))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns why these addresses may not admit every instance. */
  static Optional<String> findGap(List<String> addresses, int instances, boolean inContainer) {
    if (addresses.stream().anyMatch(it -> it.contains("/"))) {
      return Optional.empty();
    }
    if (instances > addresses.size()) {
      return Optional.of("Failover Dashboard has " + instances + " instances");
    }
    return inContainer
        ? Optional.of(
            "Failover Dashboard runs in a container, whose address may change or be translated")
        : Optional.empty();
  }
}
