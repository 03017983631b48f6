package org.failoverdashboard.failover.internal.hosts;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** A host script with a fixed response. No node has host access until a response is set. */
public final class FakeHostScript implements HostScript {
  private volatile CommandRunner.@Nullable Result response;

  public void respond(int exitCode, String output) {
    response = new CommandRunner.Result(exitCode, "exited", Duration.ZERO, output);
  }

  @Override
  public Optional<HostAccess> access(Node node) {
    return Optional.ofNullable(response).map(_ -> new HostAccess("postgres", 22, List.of()));
  }

  @Override
  public CommandRunner.Result run(
      Node node,
      List<String> action,
      Duration timeout,
      BooleanSupplier shouldContinue,
      CommandInput input,
      Consumer<byte[]> output) {
    CommandRunner.Result result = Objects.requireNonNull(response);
    output.accept(result.output().getBytes(StandardCharsets.UTF_8));
    return result;
  }
}
