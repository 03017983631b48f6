package org.failoverdashboard.failover.internal.hosts;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.internal.commands.CommandInput;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.inventory.Node;

/** Reaches the host script with OpenSSH, using only the stored key and the recorded host keys. */
record SshHostScript(HostAccessStore store, Time time) implements HostScript {
  private static final String HOST_ALIAS = "database-host";
  private static final List<String> SSH_OPTIONS =
      List.of(
          "BatchMode=yes",
          "IdentitiesOnly=yes",
          "IdentityAgent=none",
          "StrictHostKeyChecking=yes",
          "GlobalKnownHostsFile=/dev/null",
          "HostKeyAlias=" + HOST_ALIAS,
          "CheckHostIP=no",
          "UpdateHostKeys=no",
          "ConnectTimeout=5",
          "ServerAliveInterval=10",
          "ServerAliveCountMax=6",
          "LogLevel=ERROR");

  @Override
  public Optional<HostAccess> access(Node node) {
    return store.find(node);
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
    HostAccess access = access(node).orElse(null);
    if (access == null) {
      return launchFailure("the node has no host access");
    }
    try (PrivateDirectory directory = PrivateDirectory.create()) {
      Path privateKeyFile = directory.writePrivateFile(store.privateKey());
      Path knownHostsFile =
          directory.writePrivateFile(
              access.hostKeys().stream()
                  .map(hostKey -> HOST_ALIAS + " " + hostKey + "\n")
                  .collect(Collectors.joining()));
      // A configuration file could add an unrestricted key, or reuse an open connection.
      List<String> command =
          new ArrayList<>(List.of("ssh", "-T", "-F", "/dev/null", "-i", privateKeyFile.toString()));
      SSH_OPTIONS.forEach(option -> command.add("-o" + option));
      command.addAll(
          List.of(
              "-oUserKnownHostsFile=\"" + knownHostsFile + "\"",
              "-l" + access.user(),
              "-p" + access.port(),
              "--",
              node.address().host(),
              Integer.toString(node.address().port())));
      command.addAll(action);
      return CommandRunner.stream(command, timeout, shouldContinue, input, output, time);
    } catch (IOException | MissingSecretException failure) {
      return launchFailure(String.valueOf(failure.getMessage()));
    }
  }

  private static CommandRunner.Result launchFailure(String reason) {
    return new CommandRunner.Result(null, "could not be run: " + reason, Duration.ZERO, "");
  }
}
