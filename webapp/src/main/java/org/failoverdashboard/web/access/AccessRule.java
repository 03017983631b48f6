package org.failoverdashboard.web.access;

import java.util.Set;
import org.failoverdashboard.access.api.Role;

/**
 * One row of the permission table: an entry point and the roles that may use it.
 *
 * @param name {@code POST /regions} for REST, {@code /inventory/import} for a page or WebSocket,
 *     {@code nodePage.save} for a form action; variable parts are {@code {}}
 * @param may any one of these roles is enough; empty if {@code self} is true
 * @param reach how per-cluster roles apply
 * @param self whether it concerns only the caller's account, which is allowed even with a temporary
 *     password
 */
public record AccessRule(
    EntryPointType way, String name, Set<Role> may, RoleScope reach, boolean self) {
  /** The type of entry point. */
  public enum EntryPointType {
    REST,
    PAGE,
    ACTION,
    WEBSOCKET
  }

  /** How a role that is granted on individual clusters applies. */
  public enum RoleScope {
    /** It does not apply: an installation-wide role is required. */
    INSTALLATION,
    /** It applies if the operation targets one of those clusters. */
    CLUSTER,
    /** It applies, and the response is filtered to those clusters. */
    PART
  }

  public AccessRule {
    may = Set.copyOf(may);
  }
}
