package org.failoverdashboard.client.setup;

import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;

/** Decides when a new node is named after its host. */
final class NodeNames {
  private NodeNames() {}

  /**
   * Replaces a name that discovery numbered or took from Debian's {@code cluster_name}. A setup by
   * IP address keeps the numbers, because scripts and prepared HAProxy files rely on them.
   *
   * @param ownName the name under which the server streams
   * @param taken the names and host names of the other nodes
   */
  static String choose(
      String cluster,
      String proposed,
      String ownName,
      String hostName,
      boolean byIpAddress,
      Collection<String> taken) {
    boolean numbered =
        proposed.matches(Pattern.quote(cluster) + "-\\d+") && !proposed.equals(ownName);
    boolean fromDebian =
        ownName.matches("\\d+/.+") && proposed.startsWith(ownName.split("/", 2)[0] + "-");
    String name = hostName.toLowerCase(Locale.ROOT);
    boolean usable =
        name.matches("[a-z][a-z0-9-]{0,61}[a-z0-9]")
            && !name.equals("localhost")
            && taken.stream().noneMatch(name::equalsIgnoreCase);
    return usable && (fromDebian || (numbered && !byIpAddress)) ? name : proposed;
  }
}
