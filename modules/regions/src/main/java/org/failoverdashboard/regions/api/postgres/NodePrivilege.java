package org.failoverdashboard.regions.api.postgres;

/**
 * A PostgreSQL privilege that Failover Dashboard uses, and whether its role has it on a node.
 *
 * @param right a stable id, such as {@code promote}
 * @param given whether the privilege is granted
 * @param neededFor a short description of its purpose
 * @param grant the statement with which a superuser grants it
 */
public record NodePrivilege(String right, boolean given, String neededFor, String grant) {}
