package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import picocli.CommandLine.Option;

/** The options that override the checks of a switchover. */
final class SwitchoverOverrides {
  static final String SLOT_LOSS_OPTION = "--allow-slot-loss";

  @Option(
      names = SLOT_LOSS_OPTION,
      order = 30,
      description = "Proceed even if a logical replication slot would be lost.")
  boolean slotLossAllowed;

  @Option(
      names = "--override",
      order = 31,
      paramLabel = "ID",
      split = ",",
      description = "Override a check that the plan names, such as long-pause.")
  List<String> ids = new ArrayList<>();

  boolean isUsed() {
    return slotLossAllowed || !ids.isEmpty();
  }

  ObjectNode newRequest() {
    ObjectNode request = JsonTrees.object();
    ids.forEach(id -> request.withArray("override").add(id));
    if (slotLossAllowed && !ids.contains(SwitchoverChecks.LOGICAL_SLOT_LOSS.id())) {
      request.withArray("override").add(SwitchoverChecks.LOGICAL_SLOT_LOSS.id());
    }
    return request;
  }
}
