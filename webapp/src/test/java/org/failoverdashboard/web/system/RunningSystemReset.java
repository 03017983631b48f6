package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails the class that leaves the shared system changed, and restores the inventory for the next
 * one.
 */
public final class RunningSystemReset implements AfterAllCallback {
  @Override
  public void afterAll(ExtensionContext context) {
    RunningSystem.ifStarted()
        .ifPresent(system -> {
          String inventory = system.inventory();
          if (!inventory.equals(system.initialInventory())) {
            system
                .dashboard()
                .client()
                .postYaml(
                    "/api/v1/inventory/import?dry_run=false&prune=true", system.initialInventory());
          }
          system.dismissDependents();
          system.dashboard().awaitHealthy();
          system.awaitCondition(
              "the result of each unverified loss",
              () ->
                  !system
                      .dashboard()
                      .client()
                      .get("/api/v1/incidents?limit=100")
                      .findValuesAsText("loss_unverified")
                      .contains("true"));
          system.reviewLosses();
          assertThat(inventory.lines())
              .as("the inventory after " + context.getDisplayName())
              .containsExactlyInAnyOrderElementsOf(system.initialInventory().lines().toList());
        });
  }
}
