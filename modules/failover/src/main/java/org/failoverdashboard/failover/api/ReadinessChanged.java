package org.failoverdashboard.failover.api;

import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** CDI event fired when a cluster's readiness findings change. */
public record ReadinessChanged(Cluster cluster, Readiness readiness) {}
