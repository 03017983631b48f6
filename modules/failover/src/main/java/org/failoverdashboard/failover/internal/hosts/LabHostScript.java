package org.failoverdashboard.failover.internal.hosts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Reaches the host script of the demo's nodes, which run on this machine without an SSH server.
 *
 * @param directory contains {@code PORT.sh} for each of these nodes, which takes the place of ssh
 * @param otherHosts for all other nodes
 */
record LabHostScript(Path directory, HostScript otherHosts, Time time) implements HostScript {
  private static final HostAccess LOCAL_ACCESS = new HostAccess("lab", 0, List.of());

  @Override
  public Optional<HostAccess> access(Node node) {
    return isInLab(node) ? Optional.of(LOCAL_ACCESS) : otherHosts.access(node);
  }

  @Override
  public CommandRunner.Result run(
      Node node,
      List<String> action,
      Duration timeout,
      BooleanSupplier shouldContinue,
      CommandInput input,
      Consumer<byte[]> output)
      throws InterruptedException {
    if (!isInLab(node)) {
      return otherHosts.run(node, action, timeout, shouldContinue, input, output);
    }
    List<String> command = new ArrayList<>(List.of("/bin/bash", loginScript(node).toString()));
    command.addAll(action);
    return CommandRunner.stream(command, timeout, shouldContinue, input, output, time);
  }

  private boolean isInLab(Node node) {
    return node.address().host().equals("127.0.0.1") && Files.exists(loginScript(node));
  }

  private Path loginScript(Node node) {
    return directory.resolve(node.address().port() + ".sh");
  }
}
