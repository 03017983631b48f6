package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Terminal;
import picocli.CommandLine.Option;

/** A read-only command, which prints its view once or repeatedly. */
abstract class ViewCommand extends ClientCommand {
  @Option(
      names = {"-w", "--watch"},
      order = 70,
      description = "Refresh until Ctrl-C.")
  boolean watch;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      order = 71,
      converter = TimeArguments.DurationConverter.class,
      description = "The time between refreshes. Default: 2s.")
  Duration interval = Duration.ofSeconds(2);

  abstract JsonNode fetch(ApiClient api);

  abstract String render(JsonNode view);

  ExitStatus status(JsonNode view) {
    return ExitStatus.OK;
  }

  @Override
  protected final ExitStatus run(ClientSession session) {

    JsonNode view = fetch(session.api());
    if (!watch) {
      session.printResult(view, render(view));
      return status(view);
    }
    redrawView(session, view);
    // The JVM ignores SIGPIPE, so a closed pipe shows only as a stream error.
    while (!session.terminal().out().checkError()) {
      session.sleep(interval);
      try {
        redrawView(session, fetch(session.api()));
      } catch (ApiException e) {
        if (!e.isTransient()) {
          throw e;
        }
        session.terminal().printError("The view is out of date. " + e.getMessage());
      }
    }
    return ExitStatus.OK;
  }

  private void redrawView(ClientSession session, JsonNode view) {
    Terminal terminal = session.terminal();
    if (session.json()) {
      terminal.print(view.toString());
    } else {
      terminal.clear();
      terminal.print(
          session.time().now().truncatedTo(ChronoUnit.SECONDS) + "\n" + render(view) + "\n");
    }
  }
}
