package org.failoverdashboard.history.api.incidents;

/** The CDI event fired when an incident begins or reaches a phase. Listeners must not block. */
public record IncidentChanged(Incident incident) {}
