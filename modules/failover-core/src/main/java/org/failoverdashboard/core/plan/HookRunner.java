package org.failoverdashboard.core.plan;

import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** Runs the configured commands of a failover or switchover and records them in its incident. */
public interface HookRunner {

  HookRunner NONE =
      new HookRunner() {
        @Override
        public boolean has(Hook hook, Cluster cluster) {
          return false;
        }

        @Override
        public Optional<String> run(
            Hook hook,
            FailoverClaim claim,
            Map<String, String> values,
            BooleanSupplier mayProceed) {
          return Optional.of("no " + hook.label() + " is configured");
        }
      };

  /** Performs no I/O. */
  boolean has(Hook hook, Cluster cluster);

  /**
   * Runs the command and returns its error, or empty if it succeeded.
   *
   * @param values by placeholder name
   * @param mayProceed polled on the calling thread; false cancels the command
   */
  Optional<String> run(
      Hook hook, FailoverClaim claim, Map<String, String> values, BooleanSupplier mayProceed)
      throws InterruptedException;
}
