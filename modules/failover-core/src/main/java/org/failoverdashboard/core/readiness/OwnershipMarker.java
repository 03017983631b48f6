package org.failoverdashboard.core.readiness;

import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A marker on a cluster's servers that names the installation managing them, so that other
 * installations do not interfere.
 *
 * @param installation the id in its control database
 * @param cluster the cluster's id there; terms are comparable only within one id
 * @param taken the number of takeovers; the highest wins
 * @param term the term in which this server was published as primary
 * @param instance the instance that wrote the marker, for display
 */
public record OwnershipMarker(
    UUID installation, UUID cluster, int taken, long term, String instance) {
  /** Sorts the effective marker last. */
  static final Comparator<OwnershipMarker> BY_RECENCY =
      Comparator.comparingInt(OwnershipMarker::taken)
          .thenComparing(OwnershipMarker::installation)
          .thenComparingLong(OwnershipMarker::term);

  /** The prefix of every marker. */
  public static final String PREFIX = "held by failover-dashboard ";

  private static final Pattern MARKER_PATTERN =
      Pattern.compile(
          Pattern.quote(PREFIX)
              + "([0-9a-f-]{36}), cluster ([0-9a-f-]{36}), taken (\\d{1,9}), term (\\d{1,18}), by (.*)");

  /** Returns whether both markers have the same installation and cluster. */
  boolean hasSameOwner(OwnershipMarker other) {
    return installation.equals(other.installation) && cluster.equals(other.cluster);
  }

  /** Returns the text stored on the server. */
  public String text() {
    return PREFIX
        + "%s, cluster %s, taken %d, term %d, by %s"
            .formatted(installation, cluster, taken, term, instance);
  }

  /** Parses a marker; empty for other text or an unknown format. */
  public static Optional<OwnershipMarker> parse(String text) {
    Matcher matcher = MARKER_PATTERN.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new OwnershipMarker(
                UUID.fromString(matcher.group(1)),
                UUID.fromString(matcher.group(2)),
                Integer.parseInt(matcher.group(3)),
                Long.parseLong(matcher.group(4)),
                matcher.group(5)))
        : Optional.empty();
  }
}
