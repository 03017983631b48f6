package org.failoverdashboard.lab.writers;

/**
 * A commit that the database acknowledged.
 *
 * @param id the row ID
 * @param nanoTime the monotonic time of the acknowledgement
 */
public record AcknowledgedCommit(long id, long nanoTime, String node) {}
