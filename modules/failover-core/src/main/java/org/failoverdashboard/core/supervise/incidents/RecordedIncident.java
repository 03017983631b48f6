package org.failoverdashboard.core.supervise.incidents;

import java.util.UUID;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Identifies an open incident whose first event has been recorded.
 *
 * @param primary the suspected node's name; empty if there was no primary
 */
public record RecordedIncident(UUID id, ClusterId cluster, String primary) {}
