package org.failoverdashboard.core.api;

/**
 * What an action without a plan would do now.
 *
 * @param summary the effect, as sentences for display
 * @param previewDigest the precondition of the action
 */
public record ActionPreview(String summary, String previewDigest) {}
