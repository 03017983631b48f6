package org.failoverdashboard.web.operations;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request body of a cluster operation.
 *
 * @param target the standby to promote; by default the best one
 * @param reason required
 * @param dryRun only return the decision; default false
 * @param override the ids of guards to override, such as {@code cool-down}
 * @param fault for a lab drill, {@code outage} or {@code silence} to inject; by default a drill is
 *     a switchover and a switchback
 */
public record OperationForm(
    @Nullable String target,
    @Nullable String reason,
    @Nullable Boolean dryRun,
    @Nullable List<@Nullable String> override,
    @Nullable String fault) {}
