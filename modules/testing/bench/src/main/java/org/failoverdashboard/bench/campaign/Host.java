package org.failoverdashboard.bench.campaign;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.bench.regions.Sandbox;
import org.failoverdashboard.launcher.CommandContext;

/** A host of {@code campaign.sh}. */
record Host(Sandbox sandbox, String name, int region, int number) {
  CommandContext context() {
    return sandbox.context();
  }

  Path logs() {
    return sandbox.logs().resolve(name);
  }

  String address() {
    return "10.0." + region + "." + number;
  }

  Path serverLog() {
    return logs().resolve("postgres.log");
  }

  /** Where its disk is visible. The path does not exist while the host is off. */
  Path disk() {
    Path own = Path.of(context().variables().getOrDefault("CAMPAIGN_HOSTS", ""), name);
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
    return sandbox.run(words);
  }
}
