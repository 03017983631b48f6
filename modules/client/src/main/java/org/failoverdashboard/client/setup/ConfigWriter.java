package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.readiness.ReadinessTable;

/**
 * Applies a tested configuration change node by node, and reverts it after a failure.
 *
 * <p>Invariant: each node has a valid configuration at all times, so a failover need not wait.
 */
public final class ConfigWriter {
  /** A finding of a busy moment ends within this time. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(5);

  private final ClientSession session;
  private final OperatorSsh ssh;
  private final String cluster;
  private final List<NodeChange> changes;
  private final List<NodeChange> changedNodes = new ArrayList<>();

  ConfigWriter(ClientSession session, OperatorSsh ssh, String cluster, List<NodeChange> changes) {
    this.session = session;
    this.ssh = ssh;
    this.cluster = cluster;
    this.changes = changes;
  }

  public void apply(StepReporter reporter) {
    Set<String> knownFindings =
        harmfulFindings(session.api().get(ApiClient.path("clusters", cluster, "readiness")))
            .map(ConfigWriter::key)
            .collect(Collectors.toSet());
    try {
      for (NodeChange change : changes) {
        reporter.begin("Change " + change.member().name());
        changedNodes.add(change);
        run(change, change.applyScript(), "apply");
        if (change.equals(changes.getFirst()) || change.equals(changes.getLast())) {
          reporter.begin("Test new logins, and the readiness for a failover");
          requireNoNewFinding(knownFindings);
        }
      }
    } catch (ClientException failure) {
      reporter.begin("Revert the change");
      throw ClientException.failed(failure.getMessage() + "\n" + revert(), failure);
    }
  }

  /** Whether a failure has left every node as it was. */
  public boolean isReverted() {
    return changedNodes.isEmpty();
  }

  /** Whether a changed node is stopped although its host responds. */
  public boolean hasStopped(String node) {
    try {
      return changedNodes.stream()
          .filter(it -> it.member().name().equals(node))
          .anyMatch(it -> run(it, new ShellScript(), "running").values("running").isEmpty());
    } catch (ClientException _) {
      return false;
    }
  }

  /** Reverts the change, and starts the server that it has kept from starting. */
  public void revertAndStart(String node, StepReporter reporter) {
    reporter.begin("Revert the change, because " + node + " does not start");
    String outcome = revert();
    reporter.print(outcome);
    reporter.begin("Start " + node);
    changes.stream()
        .filter(it -> it.member().name().equals(node))
        .forEach(it -> run(it, new ShellScript(), "start"));
    if (!isReverted()) {
      throw ClientException.failed(outcome);
    }
  }

  /** Returns a sentence about the result. */
  private String revert() {
    List<String> errors = new ArrayList<>();
    for (NodeChange change : List.copyOf(changedNodes.reversed())) {
      try {
        run(change, change.revertScript(), "apply");
        changedNodes.remove(change);
      } catch (ClientException failure) {
        errors.add(change.member().name() + " may still have the change. " + failure.getMessage());
      }
    }
    return errors.isEmpty()
        ? "The change was reverted on every node."
        : String.join("\n", errors)
            + "\nThe other nodes were reverted. Repeat the command, or undo it, when all nodes are back.";
  }

  private void requireNoNewFinding(Set<String> known) {
    if (!session.await(SETTLE_TIME, () -> newFinding(known).isEmpty())) {
      newFinding(known)
          .ifPresent(finding -> {
            throw ClientException.failed("The check after the change failed: " + finding);
          });
    }
  }

  private Optional<String> newFinding(Set<String> known) {
    return harmfulFindings(session.api().checkReadiness(cluster))
        .filter(it -> !known.contains(key(it)))
        .map(it -> it.path("consequence").asText())
        .findFirst();
  }

  private static Stream<JsonNode> harmfulFindings(JsonNode readiness) {
    return readiness
        .path("findings")
        .valueStream()
        .filter(finding ->
            ReadinessTable.conditions().stream()
                .filter(it -> it.id().equals(finding.path("check").asText()))
                .anyMatch(it -> it.severity().preventsReadiness() || it.has(Trait.BLOCKS_SETUP)));
  }

  private static String key(JsonNode finding) {
    return finding.path("check").asText() + " " + finding.path("node").asText();
  }

  private HostReport run(NodeChange change, ShellScript script, String action) {
    return ssh.run(change.member().address(), script, "config.sh", action);
  }
}
