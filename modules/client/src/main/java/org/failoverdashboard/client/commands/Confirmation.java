package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import picocli.CommandLine.Option;

/** The options that decide whether a planned change is made. */
final class Confirmation {
  @Option(names = "--dry-run", order = 51, description = "Show the plan and change nothing.")
  boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      order = 52,
      description = "Do not ask for confirmation.")
  boolean yes;

  /** Returns only if the user agrees. */
  void require(ClientSession session, String question) {
    if (!yes
        && !session
            .terminal()
            .ask(
                "\n" + question + " [y/N] ",
                "Nothing was changed. Without a terminal, confirm with --yes.")
            .matches("(?i)y|yes")) {
      throw new ClientException(ExitStatus.REFUSED, "Canceled. Nothing was changed.");
    }
  }
}
