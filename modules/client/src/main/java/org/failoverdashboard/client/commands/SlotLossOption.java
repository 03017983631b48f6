package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Option;

/** Confirms that a switchover may lose logical replication slots. */
final class SlotLossOption {
  static final String NAME = "--allow-slot-loss";
  static final String OVERRIDE_ID = "logical-slot-loss";

  @Option(
      names = NAME,
      order = 30,
      description = "Proceed even if a logical replication slot would be lost.")
  boolean allowed;

  ObjectNode newRequest() {
    ObjectNode request = JsonTrees.object();
    if (allowed) {
      request.putArray("override").add(OVERRIDE_ID);
    }
    return request;
  }
}
