package org.failoverdashboard.core.api;

/**
 * What starting or ending a pause or a maintenance would do now.
 *
 * @param failsOver whether a failover would start, at once or after a delay of the policy
 * @param summary the effect, as sentences for display
 * @param previewDigest the precondition of the action
 */
public record ResumePreview(boolean failsOver, String summary, String previewDigest) {}
