package org.failoverdashboard.core.domain;

/**
 * The reason why no standby is promoted although the primary is down.
 *
 * @param rule the id of the refusing rule
 * @param reason the explanation for users
 */
public record FailoverRefusal(String rule, String reason) {}
