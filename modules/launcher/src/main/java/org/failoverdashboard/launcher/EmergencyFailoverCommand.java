package org.failoverdashboard.launcher;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.common.network.UnixSockets;
import org.failoverdashboard.core.api.EmergencyRequest;
import org.failoverdashboard.core.api.EmergencyResponse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "emergency-failover",
    description = {
      "Promote a standby while the control database is unavailable.",
      "Run it on the host of a running instance, as root or as the service's user."
    })
final class EmergencyFailoverCommand implements LauncherCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster whose primary is down.")
  String cluster = "";

  @Option(
      names = "--target",
      paramLabel = "NODE",
      description = "The new primary. Default: the best standby.")
  @Nullable String target;

  @Option(
      names = "--override",
      paramLabel = "ID",
      split = ",",
      description = "Accept a risk that the plan names.")
  List<String> overrides = new ArrayList<>();

  @Option(
      names = "--approve",
      paramLabel = "CODE",
      description =
          "Run the plan that a notification or a dry run printed with this code, without questions.")
  @Nullable String approve;

  @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, for the audit log.")
  String reason = "";

  @Option(names = "--dry-run", description = "Show the plan and change nothing.")
  boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Confirm that the primary and the unreachable instances are stopped.")
  boolean yes;

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext context) {
    if (approve != null) {
      submit(context, dryRun);
      return;
    }
    if (submit(context, true) == EmergencyResponse.Outcome.COMPLETED || dryRun) {
      return;
    }
    Terminal terminal = Terminal.ofProcess();
    terminal.print(
        "\nThe primary and the unreachable instances must be stopped. If they are only isolated, two nodes may accept writes.");
    if (reason.isBlank()) {
      reason = terminal.ask("Reason: ", "Nothing was changed. Give a reason with --reason.");
    }
    if (!yes && !terminal.confirm("Fail over " + cluster + "?")) {
      throw ClientException.refused("Canceled. Nothing was changed.");
    }
    terminal.print("Waiting for the instance. It continues if you interrupt this command.\n");
    submit(context, false);
  }

  /** Prints the response, or throws it as an error. */
  private EmergencyResponse.Outcome submit(CommandContext context, boolean planOnly) {
    String operator =
        context.variables().getOrDefault("SUDO_USER", System.getProperty("user.name"));
    EmergencyResponse response =
        exchange(
            dataOption.resolve(context),
            new EmergencyRequest(
                cluster, operator, reason, target, Set.copyOf(overrides), approve, planOnly));
    String text = CliErrorFormatter.withCommandName(response.text());
    switch (response.outcome()) {
      case INVALID -> throw ClientException.usage(text);
      case REFUSED -> throw ClientException.refused(text);
      case FAILED -> throw ClientException.failed(text);
      case PLANNED, COMPLETED -> context.console().print(response.text());
    }
    return response.outcome();
  }

  private static EmergencyResponse exchange(Path data, EmergencyRequest request) {
    JsonMapper json = new JsonMapper();
    String error =
        "Cannot reach an instance in %s (%s). Start it, and run this command as root or as the service's user.";
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      UnixSockets.withAddress(
          data.resolve("liberty/failover").resolve(EmergencyRequest.SOCKET), channel::connect);
      error =
          "The instance in %s did not respond (%s). Make sure that it runs, then run this command again to continue.";
      UnixSockets.send(channel, json.writeValueAsString(request));
      return json.readValue(UnixSockets.receive(channel), EmergencyResponse.class);
    } catch (IOException e) {
      throw ClientException.failed(
          error.formatted(data, Objects.requireNonNullElse(e.getMessage(), "connection closed")),
          e);
    }
  }
}
