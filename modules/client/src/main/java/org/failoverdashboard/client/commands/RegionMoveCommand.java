package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the primaries out of a region or back into it. */
abstract class RegionMoveCommand extends PlannedCommand {
  @Parameters(paramLabel = "REGION", description = "The region's code.")
  String region = "";

  @Option(
      names = "--failure-domain",
      description = "Include all regions of the same failure domain.")
  boolean failureDomain;

  @Mixin SwitchoverOverrides overrides = new SwitchoverOverrides();

  @Override
  final ObjectNode request() {
    return overrides.newRequest().put("failure_domain", failureDomain);
  }

  @Override
  final Plan plan(JsonNode preview) {
    return Plan.ofMove(preview);
  }

  @Override
  final ExitStatus start(ClientSession session, ObjectNode request, JsonNode preview) {
    return follower.followNew(session, submit(session, path(), request, preview), Progress::ofMove);
  }

  @Command(
      name = "evacuate",
      description = "Move all primaries out of a region and close it to promotions.")
  static final class Evacuate extends RegionMoveCommand {
    @Override
    String path() {
      return ApiClient.path("regions", region, "evacuate");
    }

    @Override
    String question() {
      return "Evacuate " + region + "?";
    }
  }

  @Command(
      name = "failback",
      description = "Reopen an evacuated region and move its primaries back.")
  static final class Failback extends RegionMoveCommand {
    @Override
    String path() {
      return ApiClient.path("regions", region, "return");
    }

    @Override
    String question() {
      return "Fail back to " + region + "?";
    }
  }
}
