package org.failoverdashboard.regions.api.edits;

import java.util.List;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.postgres.Admission;
import org.jspecify.annotations.Nullable;

/** Finds a whole cluster from one of its nodes. */
public interface Discovery {
  /**
   * A cluster as it was found.
   *
   * @param cluster ready to be created; holds the password that was sent, so it is never shown
   * @param complete every server that was seen to belong to it was found
   * @param notes what could not be found out, and what to do about it; unless it is to be created
   *     at once, also why that would be refused: sentences for people
   */
  record Discovered(ClusterForm cluster, boolean complete, List<String> notes) {
    public Discovered {
      notes = List.copyOf(notes);
    }
  }

  /**
   * Asks the node, its primary and all standbys that stream, directly or by way of others.
   *
   * @throws InvalidInputException when the node that was named cannot be asked
   */
  Discovered discover(DiscoveryForm form);

  /**
   * What the servers need before that, so that the program may sign in and act. Asks nobody.
   *
   * @param host one of the servers; null where none is known yet
   * @param port on which they listen; null for the usual one
   * @throws InvalidInputException when one of them is no name
   */
  Admission admission(@Nullable String host, @Nullable Integer port, String user, String database);
}
