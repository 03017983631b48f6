/** Implements {@code ./failover services}, which routes Kubernetes Services to the primaries. */
package org.failoverdashboard.launcher.kubernetes;
