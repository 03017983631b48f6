package org.failoverdashboard.regions.api.postgres;

import java.util.List;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;

/** Asks the servers that are watched what the program may do there. */
public interface NodeRights {
  /**
   * Signs in to the node's server as an observer does.
   *
   * @return all rights that the program has a use for, given or not
   * @throws NotInInventoryException when there is no such node
   * @throws InvalidInputException naming the field of the node by which its server cannot be signed
   *     in to
   * @throws MissingSecretException when the reference to its password leads nowhere
   */
  List<NodeRight> of(String cluster, String node);
}
