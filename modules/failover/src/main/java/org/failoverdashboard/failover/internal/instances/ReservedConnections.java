package org.failoverdashboard.failover.internal.instances;

import javax.sql.DataSource;

/**
 * The pool of the leader lease and the statement batcher. It has a connection for each of their
 * threads, so neither waits for one.
 */
public record ReservedConnections(DataSource pool) {}
