package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.common.PreviewDigest;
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

  /**
   * Adds the preview's digest to the path of a request, because the cluster can change while the
   * user reads the plan. A script has read no plan.
   */
  String bind(ClientSession session, String path, JsonNode preview) {
    String digest = preview.path(PreviewDigest.NAME).asText();
    return yes || !session.terminal().interactive() || digest.isEmpty()
        ? path
        : path + "?" + PreviewDigest.NAME + "=" + URLEncoder.encode(digest, StandardCharsets.UTF_8);
  }

  /** Returns only if the user agrees. */
  void require(ClientSession session, String question) {
    if (!yes && !session.terminal().confirm("\n" + question)) {
      throw ClientException.refused("Canceled. Nothing was changed.");
    }
  }
}
