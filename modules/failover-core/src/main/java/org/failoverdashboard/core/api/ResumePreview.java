package org.failoverdashboard.core.api;

/**
 * What resuming a paused cluster would do now.
 *
 * @param failsOver whether a failover would start, at once or after a delay of the policy
 * @param summary the effect, as sentences for display
 */
public record ResumePreview(boolean failsOver, String summary) {}
