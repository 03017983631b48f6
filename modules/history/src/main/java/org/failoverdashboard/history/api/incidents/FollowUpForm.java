package org.failoverdashboard.history.api.incidents;

import org.jspecify.annotations.Nullable;

/**
 * The request to add a follow-up task to an incident. Omitted fields are null.
 *
 * @param what the task; required
 * @param due a date such as 2026-12-24
 */
public record FollowUpForm(@Nullable String what, @Nullable String owner, @Nullable String due) {}
