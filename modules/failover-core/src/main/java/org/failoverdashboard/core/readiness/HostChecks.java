package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** Turns failed tests on the hosts into findings. */
final class HostChecks {
  private static final String RUN_SETUP_REMEDY = "Run failover setup {address}";

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "host-access",
              LONG_WAY_BACK,
              "the SSH login to a host fails, or its host key has changed",
              failedHostChecks(Subject.ACCESS),
              "{node} cannot be rejoined, restarted or rebuilt, because the SSH login fails: {value}.",
              RUN_SETUP_REMEDY
                  + " to install the key and record the host key. Check that sshd admits the PostgreSQL user from every instance."
                  + " If the error is \"No user exists\", add the instance's user ID to its /etc/passwd instead."),
          new ReadinessCheck(
              "host-script",
              LONG_WAY_BACK,
              "the host script is missing, or does not find the server",
              failedHostChecks(Subject.SCRIPT),
              "{node} cannot be rejoined, restarted or rebuilt, because the host script fails: {value}.",
              RUN_SETUP_REMEDY + " to install the script and its settings."),
          new ReadinessCheck(
              "host-sudo",
              LONG_WAY_BACK,
              "systemd manages the server, and the sudo rule is missing or overridden",
              failedHostChecks(Subject.SUDO),
              "{node} would run outside systemd after a rejoin or restart: {value}.",
              RUN_SETUP_REMEDY + " to install the sudo rule."),
          new ReadinessCheck(
              "host-shared-memory",
              LONG_WAY_BACK,
              "systemd removes the PostgreSQL user's shared memory at logout",
              failedHostChecks(Subject.SHARED_MEMORY),
              "{node} can reject all connections after an SSH logout of the PostgreSQL user: {value}.",
              "Restart PostgreSQL if it already rejects connections. "
                  + RUN_SETUP_REMEDY
                  + ", which enables lingering for that user."),
          new ReadinessCheck(
              "host-unit",
              LONG_WAY_BACK,
              "a server runs outside its systemd unit",
              failedHostChecks(Subject.UNIT),
              "{node} runs outside systemd, which cannot stop or restart it: {value}.",
              "Run a rolling restart. If that is the wrong unit, set UNIT in /etc/failover-host/PORT.conf first."),
          new ReadinessCheck(
              "host-guard",
              LONG_WAY_BACK,
              "systemd manages the server, and its guard is missing or stopped",
              failedHostChecks(Subject.GUARD),
              "{node} could accept writes after it was replaced as the primary: {value}.",
              RUN_SETUP_REMEDY + " to install and start the guard."),
          new ReadinessCheck(
              "host-files",
              LONG_WAY_BACK,
              "the data directory holds a file that PostgreSQL cannot read",
              failedHostChecks(Subject.FILES),
              "No node can be rewound from {node}, and a copy may fail too: {value}.",
              "Move it out of the directory, or change its owner."),
          new ReadinessCheck(
              "host-rejoin",
              LONG_WAY_BACK,
              "the dry run of a rejoin ends in a refusal or a full copy",
              failedHostChecks(Subject.REJOIN),
              "{node} could not be rewound after a failover to {name}: {value}.",
              "Remove that cause before the next failover."),
          new ReadinessCheck(
              "replication-login",
              LONG_WAY_BACK,
              "a replication login from one node to another fails",
              failedHostChecks(Subject.REPLICATION_LOGIN, Subject.STREAMING_LOGIN),
              "{node} cannot log in to {name} for replication: {value}.",
              RUN_SETUP_REMEDY + ", or correct .pgpass on {node} and pg_hba.conf on {name}."),
          new ReadinessCheck(
              "rewind-login",
              LONG_WAY_BACK,
              "the rewind user cannot log in to another node, or cannot read its files",
              failedHostChecks(Subject.REWIND_LOGIN),
              "{node} would need a full copy, because pg_rewind cannot use {name}: {value}.",
              RUN_SETUP_REMEDY + ", or correct .pgpass on {node} and pg_hba.conf on {name}."),
          new ReadinessCheck(
              "standbys-cannot-follow",
              HOLDS_WRITES_UP,
              "replication is synchronous, and too few standbys can log in to a promotable one",
              HostChecks::findCandidatesWithoutFollowers,
              "After a failover to {name}, commits would block, because {value} cannot log in there for replication.",
              RUN_SETUP_REMEDY + ", or fix the replication-login findings."),
          new ReadinessCheck(
              "host-script-outdated",
              WORTH_KNOWING,
              "the host script is not that of this version",
              failedHostChecks(Subject.SCRIPT_VERSION),
              "{node} has another version of the host script. An older one lacks checks that protect the data and files of the host.",
              RUN_SETUP_REMEDY
                  + " with the same version as the server. It updates the script without a restart."),
          new ReadinessCheck(
              "host-space",
              WORTH_KNOWING,
              "a data, WAL or tablespace disk has under 1 GB free, or no room for a full copy",
              failedHostChecks(Subject.SPACE),
              "{node} is short of disk space: {value}.",
              "Free or add disk space. A rewind needs no room for a second copy."));

  private HostChecks() {}

  private static Function<ReadinessContext, Stream<Hit>> failedHostChecks(Subject... subjects) {
    return context ->
        context.deployment().hostChecks().stream()
            .filter(check -> check.failed(subjects))
            .map(check ->
                new Hit(context.cluster().node(check.node()), check.peer(), check.detail()));
  }

  private static Stream<Hit> findCandidatesWithoutFollowers(ReadinessContext context) {
    return context
        .standbys()
        .filter(candidate ->
            candidate.node().promotion() == Promotion.ALLOWED
                && !context.cluster().policy().continuesWithoutStandby())
        .flatMap(candidate -> {
          String name = candidate.node().name();
          List<String> rejectedNodes =
              context.deployment().hostChecks().stream()
                  .filter(
                      check -> check.failed(Subject.STREAMING_LOGIN) && check.peer().equals(name))
                  .map(HostCheck::node)
                  .toList();
          long followerCount =
              context.snapshot().observations().others().stream()
                  .filter(other ->
                      !other.node().name().equals(name)
                          && !rejectedNodes.contains(other.node().name()))
                  .filter(other ->
                      SynchronousCommitFindings.synchronousSetting(candidate)
                          .counts(other.receiverName()))
                  .count();
          return followerCount < ReadinessContext.requiredStandbyCount(candidate)
              ? rejectedNodes.stream().map(node -> Hit.clusterWide(name, node))
              : Stream.empty();
        });
  }
}
