package org.failoverdashboard.launcher.add;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.DataOption;
import org.failoverdashboard.launcher.LauncherCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "add",
    description = {
      "Discover a server's cluster, monitor it and check its readiness.",
      "Fix the reported problems, then run the command again. It contacts the local instance."
    })
public final class AddCommand implements LauncherCommand {
  enum Profile {
    BALANCED,
    FASTEST
  }

  enum OnNoStandby {
    BLOCK,
    CONTINUE
  }

  @Parameters(paramLabel = "HOST[:PORT]", description = "Any server of the cluster.")
  String server = "";

  @Option(names = "--name", paramLabel = "CLUSTER", description = "The name of the new cluster.")
  @Nullable String name;

  @Option(
      names = "--region",
      paramLabel = "CODE",
      description = "The servers' region, such as eu-central-1.")
  @Nullable String region;

  @Option(
      names = "--regions",
      paramLabel = "NODE=CODE,...",
      description = "The regions of individual servers.")
  @Nullable String regions;

  @Option(
      names = "--addresses",
      paramLabel = "FROM=HOST:PORT,...",
      description = "Replace discovered addresses.")
  @Nullable String addresses;

  @Option(
      names = "--user",
      paramLabel = "USER",
      description = "The database user. Default: failover.")
  String user = "failover";

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = "The database. Default: postgres.")
  String database = "postgres";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "A file with the user's password; - for standard input. Default: PGPASSWORD, or a prompt.")
  @Nullable String passwordFile;

  @Option(
      names = "--automatic",
      paramLabel = "on|off",
      description = "Automatic failover. Off for a new cluster.")
  @Nullable OnOff automatic;

  @Option(
      names = "--lose-nothing",
      paramLabel = "on|off",
      description = "Enable synchronous replication, or restore the previous settings.")
  @Nullable OnOff loseNothing;

  @Option(
      names = "--on-no-standby",
      paramLabel = "block|continue",
      description = "What commits do without a synchronous standby.")
  @Nullable OnNoStandby onNoStandby;

  @Option(
      names = "--max-loss-bytes",
      paramLabel = "N",
      description = "The WAL that an automatic failover may lose.")
  @Nullable Long maxLossBytes;

  @Option(
      names = "--profile",
      paramLabel = "balanced|fastest",
      description =
          "balanced (default) waits 30 s after an orderly shutdown, so that a restart causes no failover.")
  @Nullable Profile profile;

  @Option(
      names = "--incomplete",
      paramLabel = "on|off",
      description = "Add the cluster even if some servers are unreachable.")
  OnOff incomplete = OnOff.OFF;

  @Mixin DataOption dataOption = new DataOption();

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public boolean isUnprivileged() {
    return true;
  }

  @Override
  public void run(CommandContext commandContext) {
    new ClusterAdder(this, commandContext).run();
  }

  /** Returns the given options that apply only to a new cluster. */
  List<String> newClusterOptions() {
    return Stream.of("--name", "--region", "--addresses", "--user", "--database", "--password-file")
        .filter(spec.commandLine().getParseResult()::hasMatchedOption)
        .toList();
  }

  /** Returns the policy fields that the options set. */
  ObjectNode policy() {
    ObjectNode policy = JsonTrees.object();
    if (automatic != null) {
      policy.put("automatic_failover", automatic == OnOff.ON);
    }
    if (profile != null) {
      policy.put("profile", profile.name().toLowerCase(Locale.ROOT));
    }
    if (onNoStandby != null) {
      policy.put("on_no_standby", onNoStandby.name().toLowerCase(Locale.ROOT));
    }
    if (maxLossBytes != null) {
      if (loseNothing == OnOff.ON) {
        throw ClientException.usage(
            "--lose-nothing on and --max-loss-bytes cannot be combined. Choose one.");
      }
      if (maxLossBytes < 0) {
        throw ClientException.usage("--max-loss-bytes must not be negative.");
      }
      policy.put("max_loss_bytes", maxLossBytes);
    }
    return policy;
  }
}
