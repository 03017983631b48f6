package org.failoverdashboard.access.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to create an API key.
 *
 * @param name its purpose, such as {@code deploy-pipeline}
 * @param grants {@code viewer}, {@code operator:orders}, ...
 * @param expiresInDays 1 to 366; null for 90
 * @param screen true for a wall display key, which is read-only and never expires
 */
public record ApiKeyForm(
    @Nullable String name,
    @Nullable List<@Nullable String> grants,
    @Nullable Integer expiresInDays,
    @Nullable Boolean screen) {}
