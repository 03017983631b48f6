package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "wait", description = "Follow a started operation until it ends.")
final class WaitCommand extends ClientCommand {
  @Parameters(
      paramLabel = "ID",
      description = "The ID that was printed when the operation started.")
  String id = "";

  @Option(
      names = "--cluster",
      paramLabel = "CLUSTER",
      description = "For a restart or rebuild: its cluster.")
  @Nullable String cluster;

  @Mixin ProgressFollower follower = new ProgressFollower();

  @Override
  protected ExitStatus run(ClientSession session) {
    return Optional.ofNullable(cluster)
        .flatMap(
            name -> follow(session, ApiClient.path("clusters", name, "jobs", id), Progress::ofJob))
        .or(() -> follow(session, ApiClient.path("operations", id), Progress::ofOperation))
        .or(() -> follow(session, ApiClient.path("moves", id), Progress::ofMove))
        .orElseThrow(() ->
            ClientException.failed(
                "There is no operation " + id + ". A restart or rebuild also needs --cluster."));
  }

  /** Returns empty if the resource does not exist. */
  private Optional<ExitStatus> follow(
      ClientSession session, String path, Function<JsonNode, Progress> reader) {
    JsonNode resource = session.api().find(path).orElse(null);
    if (resource == null) {
      return Optional.empty();
    }
    Progress progress = reader.apply(resource);
    if (progress.needsUser() && !follower.noWait) {
      session.printMessage(progress.summary());
    }
    return Optional.of(follower.follow(session, resource, reader, _ -> false));
  }
}
