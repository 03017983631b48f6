/** Implements {@code ./failover add}, which discovers and registers a cluster. */
package org.failoverdashboard.launcher.add;
