package org.failoverdashboard.group.domain;

import java.util.List;
import org.failoverdashboard.common.network.HostPort;

/**
 * A host in the group.
 *
 * @param id never reused, and also its name as a synchronous standby
 * @param address Raft uses the next port
 * @param keys the fingerprints of its public keys; two during a renewal
 */
public record Member(String id, String name, String region, HostPort address, List<String> keys) {
  public Member {
    require(id.matches("m[0-9a-f]{16}"), "The member id is invalid.");
    require(
        name.matches("\\w[\\w.-]{0,99}"),
        "A member's name has up to 100 letters, digits, dots and hyphens. Choose another with --name.");
    require(
        region.matches("\\w[\\w.-]{0,62}"),
        "Give the code of this host's region with --region, such as eu-west-1.");
    require(address.port() < 65_535, "A member also uses the next port. Choose a lower one.");
    keys = List.copyOf(keys);
  }

  public HostPort raftAddress() {
    return new HostPort(address.host(), address.port() + 1);
  }

  Member withKeys(List<String> newKeys) {
    return new Member(id, name, region, address, newKeys);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new GroupException(message);
    }
  }
}
