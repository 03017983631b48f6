package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's DNS names as submitted by a user. Null means omitted.
 *
 * @param host the name server that accepts updates for the zone
 * @param port 53 by default
 * @param ttl in seconds; 5 by default
 * @param algorithm {@code hmac-sha256} by default
 * @param addresses the IPv4 address to publish by node name; that of the node's host by default
 * @param secret the TSIG key in Base64, stored encrypted; write-only
 * @param secretStored in a response, whether a key is stored
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record DnsForm(
    @Nullable String host,
    @Nullable Integer port,
    @Nullable String zone,
    @Nullable String primary,
    @Nullable String replicas,
    @Nullable Integer ttl,
    @Nullable String keyName,
    @Nullable String algorithm,
    @Nullable Map<String, String> addresses,
    @Nullable String secret,
    @Nullable String secretReference,
    @Nullable Boolean secretStored) {
  @Override
  public String toString() {
    return "DnsForm[host=" + host + ", primary=" + primary + "]";
  }
}
