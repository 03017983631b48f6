package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * The result of one test on a node's host.
 *
 * @param peer the node that a login was tried on; empty for other tests
 * @param detail why the test failed or could not run, without a final period
 */
public record HostCheck(String node, Subject subject, String peer, Status status, String detail) {
  /** What is tested. */
  public enum Subject {
    ACCESS("SSH login"),
    SCRIPT("host script"),
    SCRIPT_VERSION("script version"),
    SUDO("sudo rule"),
    SPACE("free space"),
    SHARED_MEMORY("RemoveIPC setting"),
    UNIT("systemd unit"),
    GUARD("guard"),
    FILES("file permissions"),
    /** Its result applies to the cluster, and only one host needs to know it. */
    BACKUP("backup age"),
    /** The dry run of a rejoin after a crash. */
    REJOIN("rejoin"),
    /** The login with which the node would rejoin. */
    REPLICATION_LOGIN("replication login"),
    /** The login of a standby's own {@code primary_conninfo}. */
    STREAMING_LOGIN("replication login"),
    REWIND_LOGIN("rewind login");

    private final String label;

    Subject(String label) {
      this.label = label;
    }
  }

  /** A test that could not run is {@code UNVERIFIED}. */
  public enum Status {
    PASSED,
    FAILED,
    UNVERIFIED
  }

  /** Returns the result for a host on which no test ran. */
  public static HostCheck notRun(String node, String reason) {
    return new HostCheck(node, Subject.ACCESS, "", Status.UNVERIFIED, reason);
  }

  /** Returns whether the standby could log in to the source; empty if that was not tested. */
  public static Optional<Status> streamingLogin(List<HostCheck> checks, Node standby, Node source) {
    return checks.stream()
        .filter(it -> it.subject == Subject.STREAMING_LOGIN && it.status != Status.UNVERIFIED)
        .filter(it -> it.node.equals(standby.name()) && it.peer.equals(source.name()))
        .map(HostCheck::status)
        .findFirst();
  }

  public boolean failed(Subject... subjects) {
    return status == Status.FAILED && List.of(subjects).contains(subject);
  }

  /** Names the test, such as "rewind login to orders-2". */
  public String label() {
    return subject.label + (peer.isEmpty() ? "" : " to " + peer);
  }

  /**
   * Returns whether a job would leave this node stopped or disconnected.
   *
   * @param copySource the primary if the job is a rebuild, which needs only one login; otherwise
   *     null
   */
  public boolean blocksJob(@Nullable String copySource) {
    return status == Status.FAILED
        && switch (subject) {
          case ACCESS, SCRIPT, SUDO -> true;
          case SCRIPT_VERSION, SPACE, SHARED_MEMORY, UNIT, GUARD, FILES, BACKUP, REJOIN -> false;
          case REPLICATION_LOGIN -> copySource == null || copySource.equals(peer);
          case STREAMING_LOGIN, REWIND_LOGIN -> copySource == null;
        };
  }
}
