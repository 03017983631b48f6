package org.failoverdashboard.failover.internal.emergency;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Node;

/** Runs the route command after an emergency failover, when there is no leader to run it. */
record EmergencyRoute(HookSettings commands, Time time) {
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * Returns a line for the operator; empty if no command is configured.
   *
   * @param term the failover's own, so that the command refuses a returning site's former primary
   */
  String update(String cluster, Node primary, long term) throws InterruptedException {
    if (!commands.has(Hook.ROUTE, cluster)) {
      return "";
    }
    Map<String, String> values = new HashMap<>(Hook.values("new_primary", primary));
    values.put("cluster", cluster);
    values.put("term", Long.toString(term));
    for (int attempt = 1; ; attempt++) {
      CommandRunner.Result result =
          CommandRunner.run(
              commands.arguments(Hook.ROUTE, cluster, values),
              commands.timeout(Hook.ROUTE, cluster),
              () -> true,
              time);
      if (result.succeeded()) {
        return "\nThe route command has routed clients to %s.".formatted(primary.name());
      }
      if (attempt == MAX_ATTEMPTS) {
        return "\nWARNING: the route command %s. Clients may not reach %s. Fix the error, and run it yourself with the term %d."
            .formatted(result.summary(), primary.name(), term);
      }
      time.sleep(RETRY_DELAY);
    }
  }
}
