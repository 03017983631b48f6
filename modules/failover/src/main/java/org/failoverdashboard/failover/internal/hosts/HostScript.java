package org.failoverdashboard.failover.internal.hosts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.inventory.Node;

/** Runs the actions of failover-host.sh on the host of a node. */
public interface HostScript {
  /** Returns how the host is reached; empty if it has not been set up. */
  Optional<HostAccess> access(Node node);

  /**
   * @param action the action and its arguments
   * @param shouldContinue polled during the command; false stops it
   */
  CommandRunner.Result run(
      Node node,
      List<String> action,
      Duration timeout,
      BooleanSupplier shouldContinue,
      CommandInput input,
      Consumer<byte[]> output)
      throws InterruptedException;

  /** Runs an action that reads no input. */
  default CommandRunner.Result run(
      Node node,
      List<String> action,
      Duration timeout,
      BooleanSupplier shouldContinue,
      Consumer<byte[]> output)
      throws InterruptedException {
    return run(node, action, timeout, shouldContinue, CommandInput.NONE, output);
  }
}
