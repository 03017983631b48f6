package org.failoverdashboard.alerting.api;

/**
 * What is known once the condition of an alert is no longer observed.
 *
 * @param recovered whether a recovery was observed
 */
public record AlertOutcome(boolean recovered, String summary) {}
