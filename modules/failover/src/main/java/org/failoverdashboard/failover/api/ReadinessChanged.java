package org.failoverdashboard.failover.api;

import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** Fired as a CDI event when this observer finds a cluster's readiness to be another. */
public record ReadinessChanged(Cluster cluster, Readiness readiness) {}
