/** Crash durability tests for {@code ./failover bench history --kills N}. */
package org.failoverdashboard.bench.crashes;
