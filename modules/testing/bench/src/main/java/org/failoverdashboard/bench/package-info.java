/** Performance and durability benchmarks for {@code ./failover bench}. */
package org.failoverdashboard.bench;
