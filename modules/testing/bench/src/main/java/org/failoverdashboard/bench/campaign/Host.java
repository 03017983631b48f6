package org.failoverdashboard.bench.campaign;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** A host of {@code campaign.sh}. */
record Host(CommandContext context, String name, int region, int number, Path logs) {
  String address() {
    return "10.0." + region + "." + number;
  }

  Path serverLog() {
    return logs.resolve("postgres.log");
  }

  /** Where its disk is visible. The path does not exist while the host is off. */
  Path disk() {
    Path own = Path.of(context.variables().getOrDefault("CAMPAIGN_HOSTS", ""), name);
    try {
      return Path.of(
          "/proc", Files.readString(own.resolve("pid")).strip(), "root/var/lib/postgresql");
    } catch (IOException _) {
      return own.resolve("off");
    }
  }

  /** Runs a command, whose words are separated by spaces, with further arguments. */
  String run(String command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.add(1, name);
    words.addAll(List.of(arguments));
    return runScript(context, words);
  }

  static String runScript(CommandContext context, List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "timeout",
                "--foreground",
                "600",
                context
                    .repository()
                    .resolve("modules/testing/bench/src/main/bash/campaign.sh")
                    .toString()));
    command.addAll(arguments);
    try {
      // A pipe would stay open in the servers that the command starts.
      Path outputFile = Files.createTempFile("campaign", ".log");
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(outputFile.toFile());
      int status = builder.start().onExit().join().exitValue();
      String output = Files.readString(outputFile);
      Files.delete(outputFile);
      if (status != 0) {
        throw new LauncherException(
            "The command %s failed with status %d:%n%s".formatted(arguments, status, output));
      }
      return output;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
