package org.failoverdashboard.alerting.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the alerts for a route or silence. An alert must match every non-empty list.
 *
 * @param clusters cluster names
 * @param regions region codes
 * @param tags cluster tags; one match is enough
 * @param kinds ids from docs/reference/alerts.md
 * @param severities {@code CRITICAL} or {@code WARNING}
 * @param subjects subjects other than clusters, such as {@code observer two}
 */
public record AlertScope(
    List<String> clusters,
    List<String> regions,
    List<String> tags,
    List<String> kinds,
    List<String> severities,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> subjects) {
  public static final AlertScope ALL =
      new AlertScope(List.of(), List.of(), List.of(), List.of(), List.of());

  /** Creates a scope that matches any subject. */
  public AlertScope(
      List<String> clusters,
      List<String> regions,
      List<String> tags,
      List<String> kinds,
      List<String> severities) {
    this(clusters, regions, tags, kinds, severities, List.of());
  }

  public AlertScope {
    clusters = withoutNulls(clusters);
    regions = withoutNulls(regions);
    tags = withoutNulls(tags);
    kinds = withoutNulls(kinds);
    severities = withoutNulls(severities);
    subjects = withoutNulls(subjects);
  }

  /** An omitted list counts as empty. */
  static List<String> withoutNulls(@Nullable List<String> values) {
    return values == null ? List.of() : values.stream().filter(Objects::nonNull).toList();
  }

  public boolean covers(Alert alert) {
    return matchesCluster(alert.cluster(), alert.tags())
        && matchesFilter(regions, alert.region())
        && matchesFilter(kinds, alert.kind())
        && matchesFilter(severities, alert.severity().name())
        && matchesFilter(subjects, alert.subject());
  }

  /** Whether the scope is limited to certain clusters, and this is one of them. */
  public boolean selects(String cluster, List<String> clusterTags) {
    return !(clusters.isEmpty() && tags.isEmpty()) && matchesCluster(cluster, clusterTags);
  }

  private boolean matchesCluster(@Nullable String cluster, List<String> clusterTags) {
    return matchesFilter(clusters, cluster)
        && (tags.isEmpty() || clusterTags.stream().anyMatch(tags::contains));
  }

  private static boolean matchesFilter(Collection<String> filter, @Nullable String value) {
    return filter.isEmpty() || (value != null && filter.contains(value));
  }
}
