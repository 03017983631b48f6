package org.failoverdashboard.regions.api.postgres;

import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;

/** Checks the privileges of Failover Dashboard's role on a monitored node. */
public interface NodePrivilegeService {
  /**
   * Connects with the node's monitoring credentials and checks the privileges.
   *
   * @return all relevant privileges, granted or not
   * @throws NotInInventoryException if the node does not exist
   * @throws InvalidInputException naming the node field that caused a connection failure
   * @throws MissingSecretException if the password cannot be resolved
   */
  List<NodePrivilege> of(String cluster, String node);
}
