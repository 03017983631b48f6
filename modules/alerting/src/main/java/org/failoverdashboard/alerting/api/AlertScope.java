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
 * @param kinds ids from docs/operations/monitoring.md
 * @param severities {@code CRITICAL} or {@code WARNING}
 * @param subjects subjects other than clusters, such as {@code observer two}. Serialized only when
 *     set, so that older versions can read other scopes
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
    clusters = known(clusters);
    regions = known(regions);
    tags = known(tags);
    kinds = known(kinds);
    severities = known(severities);
    subjects = known(subjects);
  }

  /** An omitted list matches everything. */
  private static List<String> known(@Nullable List<String> given) {
    return given == null ? List.of() : given.stream().filter(Objects::nonNull).toList();
  }

  public boolean covers(Alert alert) {
    return fits(clusters, alert.cluster())
        && fits(regions, alert.region())
        && (tags.isEmpty() || alert.tags().stream().anyMatch(tags::contains))
        && fits(kinds, alert.kind())
        && fits(severities, alert.severity().name())
        && fits(subjects, alert.subject());
  }

  private static boolean fits(Collection<String> wanted, @Nullable String value) {
    return wanted.isEmpty() || (value != null && wanted.contains(value));
  }
}
