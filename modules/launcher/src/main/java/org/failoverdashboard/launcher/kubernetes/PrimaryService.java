package org.failoverdashboard.launcher.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.zip.CRC32;

/** Names, builds and checks the Kubernetes Service of a cluster. */
final class PrimaryService {
  private static final String MANAGED_BY_LABEL = "app.kubernetes.io/managed-by";
  private static final String MANAGED_BY_VALUE = "failover-dashboard";
  private static final int MAX_NAME_LENGTH = 63;

  private PrimaryService() {}

  /** A Service name must start with a letter and fit into one DNS label. */
  static String name(String cluster) {
    String serviceName = "postgres-" + cluster;
    if (serviceName.length() <= MAX_NAME_LENGTH) {
      return serviceName;
    }
    CRC32 checksum = new CRC32();
    checksum.update(cluster.getBytes(StandardCharsets.UTF_8));
    String checksumSuffix = "-%08x".formatted(checksum.getValue());
    return serviceName.substring(0, MAX_NAME_LENGTH - checksumSuffix.length()) + checksumSuffix;
  }

  static ObjectNode create(String name) {
    ObjectNode service =
        JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", "Service");
    service
        .withObject("metadata")
        .put("name", name)
        .withObject("labels")
        .put(MANAGED_BY_LABEL, MANAGED_BY_VALUE);
    service
        .withObject("spec")
        .withArray("ports")
        .add(PrimaryEndpoint.port(PrimaryEndpoint.POSTGRES_PORT));
    return service;
  }

  /**
   * Returns why an existing Service must not be used.
   *
   * @param hasManagedSlice identifies Services of earlier releases, which have no label
   */
  static Optional<String> findConflict(JsonNode service, boolean hasManagedSlice) {
    String serviceName = service.at("/metadata/name").asText();
    if (!service.at("/spec/selector").isEmpty() || service.path("spec").has("externalName")) {
      return Optional.of(
          serviceName
              + " has a selector or an external name, so it routes clients to other servers. Delete that Service.");
    }
    return hasManagedSlice
            || service
                .at("/metadata/labels")
                .path(MANAGED_BY_LABEL)
                .asText()
                .equals(MANAGED_BY_VALUE)
        ? Optional.empty()
        : Optional.of(
            "%s was not created by Failover Dashboard. Delete it, or label it %s=%s."
                .formatted(serviceName, MANAGED_BY_LABEL, MANAGED_BY_VALUE));
  }

  /**
   * Prefers the Service's first address family, then the lowest address, so that all instances
   * agree.
   */
  static InetAddress chooseAddress(JsonNode service, Collection<InetAddress> addresses) {
    String preferredFamily = service.at("/spec/ipFamilies/0").asText();
    return addresses.stream()
        .min(
            Comparator.comparing((InetAddress address) -> !family(address).equals(preferredFamily))
                .thenComparing(InetAddress::getHostAddress))
        .orElseThrow();
  }

  /** kube-proxy ignores endpoints of an address family that the Service does not have. */
  static boolean supports(JsonNode service, InetAddress address) {
    JsonNode ipFamilies = service.at("/spec/ipFamilies");
    return ipFamilies.valueStream().map(JsonNode::asText).anyMatch(family(address)::equals);
  }

  static String family(InetAddress address) {
    return address instanceof Inet6Address ? "IPv6" : "IPv4";
  }
}
