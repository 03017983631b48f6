package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofMinutes;
import static org.failoverdashboard.core.api.Finding.Severity.HOLDS_WRITES_UP;
import static org.failoverdashboard.core.api.Finding.Severity.LONG_WAY_BACK;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.FindingAlert;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Turns failed tests on the hosts into findings. */
final class HostChecks {
  private static final String RUN_SETUP_REMEDY = "Run failover setup {address}";

  static final FindingAlert SETUP_BROKEN =
      new FindingAlert(
          "setup-broken",
          false,
          ofMinutes(1),
          Evidence.CHECK_PASSES,
          "The host and load balancer checks pass");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          setupCheck("host-access", Subject.ACCESS)
              .texts(
                  "the SSH login to a host fails, or its host key has changed",
                  "{node} cannot be rejoined, restarted or rebuilt, because the SSH login fails: {value}.",
                  RUN_SETUP_REMEDY
                      + " to install the key and record the host key. Check that sshd admits the PostgreSQL user from every instance. If the error is \"No user exists\", add the instance's user ID to its /etc/passwd instead.")
              .traits(Trait.BREAKS_HOST_SCRIPT, Trait.SYMPTOM_OF_LOST_REGION),
          setupCheck("host-script", Subject.SCRIPT)
              .texts(
                  "the host script is missing, or does not find the server",
                  "{node} cannot be rejoined, restarted or rebuilt, because the host script fails: {value}.",
                  RUN_SETUP_REMEDY + " to install the script and its settings.")
              .traits(Trait.BREAKS_HOST_SCRIPT),
          setupCheck("host-sudo", Subject.SUDO)
              .texts(
                  "systemd manages the server, and the sudo rule is missing or overridden",
                  "{node} would run outside systemd after a rejoin or restart: {value}.",
                  RUN_SETUP_REMEDY + " to install the sudo rule.")
              .traits(Trait.BREAKS_HOST_SCRIPT),
          setupCheck("host-shared-memory", Subject.SHARED_MEMORY)
              .texts(
                  "systemd removes the PostgreSQL user's shared memory at logout",
                  "{node} can reject all connections after an SSH logout of the PostgreSQL user: {value}.",
                  "Restart PostgreSQL if it already rejects connections. "
                      + RUN_SETUP_REMEDY
                      + ", which enables lingering for that user."),
          hostCheck("host-unit", LONG_WAY_BACK, Subject.UNIT)
              .texts(
                  "a server runs outside its systemd unit",
                  "{node} runs outside systemd, which cannot stop or restart it: {value}.",
                  "Run a rolling restart. If that is the wrong unit, set UNIT in /etc/failover-host/PORT.conf first."),
          hostCheck("host-guard", LONG_WAY_BACK, Subject.GUARD)
              .texts(
                  "systemd manages the server, and its guard is missing or stopped",
                  "{node} could accept writes after it was replaced as the primary: {value}.",
                  RUN_SETUP_REMEDY + " to install and start the guard."),
          setupCheck("host-files", Subject.FILES)
              .texts(
                  "the data directory holds a file that PostgreSQL cannot read",
                  "No node can be rewound from {node}, and a copy may fail too: {value}.",
                  "Move it out of the directory, or change its owner.")
              .traits(Trait.PREVENTS_REWIND),
          hostCheck("host-rejoin", LONG_WAY_BACK, Subject.REJOIN)
              .texts(
                  "the dry run of a rejoin ends in a refusal or a full copy",
                  "{node} could not be rewound after a failover to {name}: {value}.",
                  "Remove that cause before the next failover.")
              .traits(Trait.PREVENTS_REWIND),
          setupCheck("replication-login", Subject.REPLICATION_LOGIN, Subject.STREAMING_LOGIN)
              .texts(
                  "a replication login from one node to another fails",
                  "{node} cannot log in to {name} for replication: {value}.",
                  RUN_SETUP_REMEDY + ", or correct .pgpass on {node} and pg_hba.conf on {name}.")
              .urgent("Login failed"),
          setupCheck("rewind-login", Subject.REWIND_LOGIN)
              .texts(
                  "the rewind user cannot log in to another node, or cannot read its files",
                  "{node} would need a full copy, because pg_rewind cannot use {name}: {value}.",
                  RUN_SETUP_REMEDY + ", or correct .pgpass on {node} and pg_hba.conf on {name}.")
              .traits(Trait.PREVENTS_REWIND)
              .urgent("Login failed"),
          check("standbys-cannot-follow", HOLDS_WRITES_UP)
              .detect(HostChecks::findCandidatesWithoutFollowers)
              .texts(
                  "replication is synchronous, and too few standbys can log in to a promotable one",
                  "After a failover to {name}, commits would block, because {value} cannot log in there for replication.",
                  RUN_SETUP_REMEDY + ", or fix the replication-login findings.")
              .outageAfterPromoting(ReadinessCheck::namedNode),
          hostCheck("host-script-outdated", WORTH_KNOWING, Subject.SCRIPT_VERSION)
              .texts(
                  "the host script is not that of this version",
                  "{node} has another version of the host script. An older one lacks checks that protect the data and files of the host.",
                  RUN_SETUP_REMEDY
                      + " with the same version as the server. It updates the script without a restart."),
          hostCheck("host-space", WORTH_KNOWING, Subject.SPACE)
              .texts(
                  "a data, WAL or tablespace disk has under 1 GB free, or no room for a full copy",
                  "{node} is short of disk space: {value}.",
                  "Free or add disk space. A rewind needs no room for a second copy."));

  private HostChecks() {}

  /** Its failure leaves a node disconnected after a failover. */
  private static ReadinessCheck setupCheck(String id, Subject... subjects) {
    return hostCheck(id, LONG_WAY_BACK, subjects)
        .traits(Trait.BLOCKS_SETUP)
        .urgent("Host check failed")
        .opens(SETUP_BROKEN);
  }

  private static ReadinessCheck hostCheck(String id, Severity severity, Subject... subjects) {
    return check(id, severity)
        .needs(Input.HOSTS)
        .detect(context ->
            context.deployment().hostChecks().stream()
                .filter(it -> it.failed(subjects))
                .map(it -> new Hit(context.cluster().node(it.node()), it.peer(), it.detail())));
  }

  private static Stream<Hit> findCandidatesWithoutFollowers(ReadinessContext context) {
    return context
        .standbys()
        .filter(candidate ->
            candidate.node().promotion().mayBecomePrimary()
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
