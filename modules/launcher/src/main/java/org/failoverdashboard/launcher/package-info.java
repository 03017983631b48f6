/** Implements the {@code ./failover} command-line interface. */
package org.failoverdashboard.launcher;
