package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Notification;
import org.failoverdashboard.bench.campaign.Evidence.Request;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Approves failovers and requests switchovers in one round, and records the targets it names. */
final class Operator {
  static final Duration ALERT_LIMIT = Duration.ofMinutes(1);

  /** Commits may wait for the lost site instead, if the policy says so. */
  private static final Duration COMMIT_WAIT = Duration.ofSeconds(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final String COMMAND =
      "failover ((?:emergency-)?failover \\S+ --target \\w+(?: --override [\\w,-]+)?(?: --approve \\w+)?)";

  private final CommandContext context;
  private final Installation installation;
  private final ClusterServers servers;
  private final RecordingClients clients;
  private final Claims claims;
  private final List<Request> requests = new CopyOnWriteArrayList<>();

  Operator(
      Installation installation, ClusterServers servers, RecordingClients clients, Claims claims) {
    this.context = servers.nodes().getFirst().context();
    this.installation = installation;
    this.servers = servers;
    this.clients = clients;
    this.claims = claims;
  }

  /** Returns the summary of a critical alert that names a failover command with a target. */
  Optional<String> awaitApprovalAlert(long since) {
    context.await(
        ALERT_LIMIT,
        POLL_INTERVAL,
        () -> approvalAlert(since).isPresent() || clients.firstCommitSince(since).isPresent());
    return approvalAlert(since);
  }

  private Optional<String> approvalAlert(long since) {
    return installation.channel().since(since, servers.shape().cluster()).reversed().stream()
        .filter(it -> it.critical() && it.state().equals("firing") && it.opened() >= since - 5_000)
        .map(Notification::summary)
        .filter(it ->
            Pattern.compile(COMMAND).matcher(it).find()
                && it.contains(" " + servers.shape().cluster() + " --target"))
        .findFirst();
  }

  /**
   * Runs the alert's command on the member that it names, or else on a running one. Options answer
   * its questions.
   */
  String approve(String summary) {
    String command = Installation.find(COMMAND, summary);
    String target = Installation.find("--target (\\S+)", command);
    Host member =
        installation.members().stream()
            .filter(it -> summary.contains("on " + it.name() + ", run"))
            .findFirst()
            .orElseGet(installation::steadiestMember);
    long start = now();
    try {
      member.run(
          "failover "
              + command
              + (command.contains("--approve") ? "" : " --yes --reason=campaign"));
    } catch (LauncherException failure) {
      requests.add(new Request(target, true, start, now(), String.valueOf(failure.getMessage())));
      return "failed: " + command;
    }
    requests.add(new Request(target, true, start, now(), ""));
    context.await(COMMIT_WAIT, POLL_INTERVAL, () -> clients.firstCommitSince(start).isPresent());
    return command
        + clients
            .firstCommitSince(start)
            .map(it -> " (writes after %d ms)".formatted(it.end() - start))
            .orElse(" (commits wait)");
  }

  /** The switchover is refused while a standby catches up, or while a query holds up its replay. */
  String returnHome(Host primary) {
    String target = servers.nodes().getFirst().name();
    long start = now();
    Optional<Fault> fault =
        installation.faults().begin(FaultKind.SWITCHOVER, List.of(primary), start);
    String outcome = switchOver(target);
    while (!outcome.equals("COMPLETED") && now() - start < ALERT_LIMIT.toMillis()) {
      context.pause(Duration.ofSeconds(5));
      servers.endStandbyQueries(servers.nodes().getFirst());
      outcome = switchOver(target);
    }
    fault.ifPresent(it -> installation.faults().end(it, now()));
    requests.add(
        new Request(target, false, start, now(), outcome.equals("COMPLETED") ? "" : outcome));
    return "SWITCHOVER to " + target + " " + outcome;
  }

  /**
   * @param target empty for the product's choice
   */
  String switchOver(String target) {
    ObjectNode request = EditRequest.reason();
    DashboardClient.Answer answer =
        installation.post(
            claims.path("switchover"),
            (target.isEmpty() ? request : request.put("target", target)).toString());
    if (answer.status() >= 300) {
      return "refused: " + answer.body().path("detail").asText();
    }
    String path = "/api/v1/operations/" + answer.body().at("/operation/id").asText();
    context.await(
        Duration.ofMinutes(3),
        Duration.ofSeconds(1),
        () -> {
          DashboardClient.Answer operation = installation.send("GET", path, "", "");
          // Deleting a cluster also deletes its operations.
          return operation.status() == 404 || operation.body().hasNonNull("ended_at");
        });
    return installation.get(path).path("state").asText("with an unknown result");
  }

  List<Request> requests() {
    return List.copyOf(requests);
  }

  private long now() {
    return context.time().now().toEpochMilli();
  }
}
