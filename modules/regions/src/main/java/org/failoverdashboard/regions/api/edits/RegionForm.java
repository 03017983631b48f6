package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A region as submitted by a user. Null means omitted.
 *
 * @param code required and immutable
 * @param latitude degrees north; required
 * @param longitude degrees east; required
 * @param failureDomain shared by regions that can fail together; the region code by default
 * @param tags unordered labels for filtering; none by default
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record RegionForm(
    @Nullable String code,
    @Nullable String name,
    @Nullable Double latitude,
    @Nullable Double longitude,
    @Nullable String failureDomain,
    @Nullable List<String> tags) {}
