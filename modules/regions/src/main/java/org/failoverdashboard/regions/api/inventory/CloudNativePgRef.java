package org.failoverdashboard.regions.api.inventory;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a CloudNativePG {@code Cluster} resource. The API server's address and token are not
 * in the inventory, so an edit cannot send the token elsewhere.
 *
 * @param connection a subdirectory of {@code FAILOVER_KUBERNETES_DIRECTORY}
 */
public record CloudNativePgRef(String connection, String namespace, String name) {
  public static final String FORMAT_MESSAGE =
      "must have the form CONNECTION/NAMESPACE/NAME, such as local/databases/billing; each part has up to 63 lower-case letters, digits and hyphens";

  private static final String LABEL_REGEX = "([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)";
  private static final Pattern REF_PATTERN =
      Pattern.compile(LABEL_REGEX + "/" + LABEL_REGEX + "/" + LABEL_REGEX);

  /** Returns empty if the text is malformed. */
  public static Optional<CloudNativePgRef> parse(String text) {
    Matcher matcher = REF_PATTERN.matcher(text.strip());
    return matcher.matches()
        ? Optional.of(new CloudNativePgRef(matcher.group(1), matcher.group(2), matcher.group(3)))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return connection + "/" + namespace + "/" + name;
  }
}
