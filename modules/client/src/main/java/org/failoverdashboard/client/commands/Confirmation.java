package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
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
    if (!yes && !session.terminal().confirm("\n" + question)) {
      throw ClientException.refused("Canceled. Nothing was changed.");
    }
  }
}
