package org.failoverdashboard.regions.api.edits;

/**
 * A stored form with its version.
 *
 * @param version for optimistic locking; a node uses its cluster's version
 */
public record VersionedForm<T>(T form, long version) {}
