package org.failoverdashboard.failover.internal.hosts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.text.Resources;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Interprets the output of the host script's check. A test without a result line is unverified.
 *
 * @param peers the other nodes
 * @param available the nodes whose servers were expected to accept logins
 */
record HostCheckReport(Node node, List<Node> peers, Set<Node> available) {
  /** The checksum of the scripts of this version. */
  static final String SCRIPT_VERSION =
      HexFormat.of()
          .formatHex(
              Sha256.of(
                  Resources.text(HostCheckReport.class, "failover-host.sh")
                      + Resources.text(HostCheckReport.class, "rejoin.sh")));

  private static final String NO_RESULT = "the host script gave no result";
  private static final int SSH_ERROR_EXIT_CODE = 255;
  private static final List<Subject> LOGIN_SUBJECTS =
      List.of(Subject.REPLICATION_LOGIN, Subject.STREAMING_LOGIN, Subject.REWIND_LOGIN);

  List<String> scriptArguments() {
    return Stream.concat(
            Stream.of("check"),
            peers.stream()
                .filter(available::contains)
                .map(peer -> peer.replicationAddress().toString()))
        .toList();
  }

  /** Also passes to the guard the peers that can replace this node on approval. */
  List<String> scriptArguments(Cluster cluster) {
    List<String> arguments = new ArrayList<>(scriptArguments());
    arguments.add(
        1,
        peers.stream()
            .filter(peer -> cluster.needsApproval(peer, node.id()))
            .map(peer -> peer.replicationAddress().toString())
            .collect(Collectors.joining(",", "--on-approval=", "")));
    Duration maxBackupAge = cluster.policy().maxBackupAge();
    if (!maxBackupAge.isZero()) {
      arguments.add(2, "--max-backup-age=" + maxBackupAge.toSeconds());
    }
    return arguments;
  }

  List<HostCheck> parseChecks(CommandRunner.Result result, String output) {
    Optional<String> version = valueAfter("version\t", output);
    if (version.isEmpty()) {
      return startFailureChecks(result);
    }
    boolean current = version.get().equals(SCRIPT_VERSION);
    List<HostCheck> checks = new ArrayList<>();
    checks.add(
        new HostCheck(
            node.name(), Subject.SCRIPT_VERSION, "", current ? Status.PASSED : Status.FAILED, ""));
    for (Subject subject :
        List.of(
            Subject.SCRIPT,
            Subject.SUDO,
            Subject.SPACE,
            Subject.SHARED_MEMORY,
            Subject.UNIT,
            Subject.GUARD,
            Subject.FILES)) {
      checks.add(parseCheck(subject, "", "", output));
    }
    for (Node peer : peers) {
      for (Subject login : LOGIN_SUBJECTS) {
        checks.add(
            available.contains(peer)
                ? parseCheck(login, peer.name(), peer.replicationAddress().toString(), output)
                : new HostCheck(
                    node.name(),
                    login,
                    peer.name(),
                    Status.UNVERIFIED,
                    "that node is unavailable"));
      }
      // A failed login has its own finding.
      if (checks.stream()
              .allMatch(it ->
                  !it.peer().equals(peer.name())
                      || !it.failed(Subject.REPLICATION_LOGIN, Subject.REWIND_LOGIN))
          && available.contains(peer)) {
        checks.add(
            parseCheck(Subject.REJOIN, peer.name(), peer.replicationAddress().toString(), output));
      }
    }
    if (!current && result.succeeded()) {
      checks.removeIf(it -> it.detail().equals(NO_RESULT)); // An older script has fewer tests.
    }
    return checks;
  }

  HostCheck parseBackupCheck(String output) {
    return parseCheck(Subject.BACKUP, "", "", output);
  }

  private List<HostCheck> startFailureChecks(CommandRunner.Result result) {
    // sshd has accepted the connection if the client waits for its banner.
    if (result.timedOut() || result.output().contains("timed out during banner exchange")) {
      return List.of(HostCheck.notRun(node.name(), "the host did not respond in time"));
    }
    boolean loggedIn = result.exitCode() != null && result.exitCode() != SSH_ERROR_EXIT_CODE;
    String error =
        result.output().lines().reduce((_, last) -> last).orElse("ssh " + result.outcome());
    return List.of(
        new HostCheck(
            node.name(),
            loggedIn ? Subject.SCRIPT : Subject.ACCESS,
            "",
            Status.FAILED,
            normalizeError(error)),
        HostCheck.notRun(node.name(), "the host script did not run"));
  }

  private HostCheck parseCheck(Subject subject, String peer, String address, String output) {
    String[] fields =
        valueAfter(
                "check\t" + subject.name().toLowerCase(Locale.ROOT) + "\t" + address + "\t", output)
            .filter(it -> it.contains("\t"))
            .orElse("\t" + NO_RESULT)
            .split("\t", 2);
    Status status =
        switch (fields[0]) {
          case "passed" -> Status.PASSED;
          case "failed" -> Status.FAILED;
          default -> Status.UNVERIFIED;
        };
    String detail = fields[1].isBlank() ? "no response" : normalizeError(fields[1]);
    return new HostCheck(node.name(), subject, peer, status, status == Status.PASSED ? "" : detail);
  }

  private static Optional<String> valueAfter(String prefix, String output) {
    return output
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst();
  }

  private static String normalizeError(String error) {
    return error.replaceAll("[\\s\\p{Cntrl}]+", " ").strip().replaceFirst("\\.$", "");
  }
}
