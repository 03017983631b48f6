package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;

/** The operations that failovers and switchovers run on PostgreSQL nodes. All are idempotent. */
public interface NodeOperations {
  /** The timeline and WAL position of a node just after its promotion. */
  record Promoted(int timeline, Lsn position) {}

  /**
   * The replication source of a standby.
   *
   * @param connection its {@code primary_conninfo}; empty if it is detached
   * @param database its system identifier
   * @param manager the name of another failover manager; empty if none is detected
   */
  record Upstream(String connection, String database, String manager) {
    public Upstream(String connection, String database) {
      this(connection, database, "");
    }
  }

  /** Reads the standby's upstream without changing anything. */
  Upstream upstream(Node standby) throws NodeOperationException;

  /** Empties its {@code primary_conninfo}, waits until its receiver is gone, reads its position. */
  StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * Keeps a standby that has lost its primary from reconnecting, without writing to its disk, and
   * returns its final position. {@link #repoint}, {@link #reattach} or a restart ends the pause.
   */
  default StandbyPosition pauseReplication(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    throw new NodeOperationException(false, "replication cannot be paused on " + standby.name());
  }

  /**
   * Reads a detached standby again, once nothing would delay its promotion or the timeout expires.
   */
  StandbyPosition awaitPromotable(StandbyPosition detachedPosition, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * Reads a detached standby again, once it has replayed its WAL or the timeout expires.
   *
   * @param endConflicts whether to terminate sessions that block its replay
   */
  default StandbyPosition awaitReplay(
      StandbyPosition detachedPosition, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return awaitPromotable(detachedPosition, timeout);
  }

  /**
   * Promotes a standby and waits until it has left recovery. Terminates sessions that block replay.
   * Refuses a standby that is no longer detached.
   *
   * @throws PromotionTimeoutException on timeout; the promotion remains pending
   */
  Promoted promote(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * Promotes a standby only if it still has its WAL up to the position. A restart may have lost it.
   *
   * @throws ReplayPendingException if its replay advances; the caller must repeat the call
   */
  default Promoted promote(Node standby, Lsn requiredPosition, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return promote(standby, timeout);
  }

  /** How far a write was acknowledged. */
  enum WriteDurability {
    /** Acknowledged like a client's commit. */
    ACKNOWLEDGED,
    /** It is durable on the primary itself; commits wait for a synchronous standby. */
    LOCAL
  }

  /**
   * Commits a test write.
   *
   * @param standbys whether to wait for the synchronous standbys; if false, {@code ACKNOWLEDGED}
   *     means that none is configured
   */
  WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * Repoints a standby, and waits until it streams a later timeline.
   *
   * @param upstream its previous {@code primary_conninfo}, in which host and port are replaced
   * @param after the timeline that the new primary has left
   * @throws ReplayPendingException if it must replay a backlog before it connects
   */
  void repoint(Node standby, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * Makes a former primary read-only, blocks the acknowledgement of commits and terminates its
   * sessions. {@link #unfence} reverts this.
   *
   * @return the number of terminated sessions
   */
  int fence(Node node) throws NodeOperationException;

  /**
   * The result of fencing a former primary permanently.
   *
   * @param sessions the number of terminated sessions
   * @param closed the executed statements that removed ways to bypass the fence
   * @param open the statements that could not be executed
   */
  record PermanentFenceResult(int sessions, List<String> closed, List<String> open) {
    /** Describes what was done and what an operator still has to do. */
    public String describe() {
      return sessions
          + " sessions ended"
          + (closed.isEmpty() ? "" : "; executed: " + String.join("; ", closed))
          + (open.isEmpty()
              ? ""
              : "; to complete the fence, run as a superuser on that node: "
                  + String.join("; ", open));
    }
  }

  /** Fences a replaced primary permanently. May make catalog changes that only a rejoin reverts. */
  default PermanentFenceResult fencePermanently(Node node) throws NodeOperationException {
    return new PermanentFenceResult(fence(node), List.of(), List.of());
  }

  /**
   * Fences a standby with a pending promotion.
   *
   * @return whether it was still in recovery when the fence took effect; otherwise it may have
   *     accepted writes
   */
  boolean fenceInRecovery(Node standby) throws NodeOperationException, InterruptedException;

  /** Lets a fenced primary accept writes again. */
  void unfence(Node node) throws NodeOperationException;

  /**
   * Stops all writes on a primary for a switchover, by fencing it and terminating its sessions.
   *
   * @param term the switchover's term, which {@link #release} must match
   * @return a WAL position that covers every acknowledged commit
   */
  Lsn quiesce(Node primary, long term, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * Terminates the WAL senders for these standby names, and waits for them to exit.
   *
   * @return the number of senders
   */
  int endSenders(Node primary, Collection<String> receiverNames) throws NodeOperationException;

  /**
   * Waits until the standby has received WAL up to the position or the timeout expires, and returns
   * its position.
   */
  Lsn catchUp(Node standby, Lsn position, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /**
   * The WAL positions and settings of a server.
   *
   * @param replayed equals the flush position on a primary
   */
  record WalStatus(Lsn flushed, Lsn replayed, long segmentBytes, boolean archives) {
    /** Creates the status of a server with default settings and nothing to replay. */
    public WalStatus(Lsn position) {
      this(position, position, 16 << 20, false);
    }
  }

  WalStatus walStatus(Node node) throws NodeOperationException;

  /** Writes about this much WAL without changing data, and returns the flush position. */
  default Lsn padWal(Node primary, long bytes) throws NodeOperationException {
    throw new NodeOperationException(false, "WAL cannot be padded on " + primary.name());
  }

  /**
   * Points a standby at another standby, without waiting. {@link #reattach} reverts this.
   *
   * @param upstream its previous {@code primary_conninfo}, in which host and port are replaced
   * @return false if nothing was changed, because the source cannot provide the standby's slot
   */
  boolean attach(Node standby, String upstream, Node source) throws NodeOperationException;

  /**
   * Waits until the standby's current connection leads to the source and has reached the position.
   *
   * @param endConflicts whether to terminate sessions that block its replay
   * @return false on timeout
   */
  boolean awaitStream(
      Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException;

  /** Returns how far the standby's current connection has streamed; zero without one. */
  default Lsn streamPosition(Node standby) throws NodeOperationException {
    return Lsn.ZERO;
  }

  /** Waits briefly for the standby's stream to end, and returns whether it has. */
  default boolean awaitStreamEnd(Node standby) throws NodeOperationException {
    throw new NodeOperationException(false, "the stream cannot be observed on " + standby.name());
  }

  /** Runs a checkpoint, so that a shutdown soon afterwards has little to write. */
  default void checkpoint(Node primary, Duration timeout) throws NodeOperationException {}

  /** Reverts {@link #quiesce}, unless the primary has since been quiesced in another term. */
  void release(Node primary, long term) throws NodeOperationException;

  /**
   * Changes {@code synchronous_standby_names}, which also affects waiting commits.
   *
   * @param before the expected value; a different value may be a fence, and is not changed
   * @param names the new value; empty for asynchronous replication
   */
  void setSynchronousStandbys(Node primary, String before, String names)
      throws NodeOperationException;

  /** Restores the standby's {@code primary_conninfo}. */
  void reattach(Node standby, String upstream) throws NodeOperationException;

  /**
   * The transactions whose commit waits for a synchronous standby.
   *
   * @param position a WAL position that covers their commit records
   */
  record WaitingCommits(Set<String> transactionIds, Lsn position) {
    public static final WaitingCommits NONE = new WaitingCommits(Set.of(), Lsn.ZERO);
  }

  /** Reads the primary's waiting commits without opening a connection. */
  default WaitingCommits waitingCommits(Node primary) throws NodeOperationException {
    return WaitingCommits.NONE;
  }

  /**
   * Terminates the sessions that have waited longest for a synchronous standby, until that many
   * connections are free.
   *
   * @return the number of terminated sessions
   */
  default int freeConnections(Node primary, int needed) throws NodeOperationException {
    return 0;
  }

  /** Confirms in the control database that a change may proceed. */
  @FunctionalInterface
  interface Authorization {
    void require() throws NodeOperationException;
  }

  /**
   * Replaces an empty or managed {@code synchronous_standby_names}. It terminates the session of
   * any earlier call before it asks for authorization, so that a suspended former leader instance
   * cannot overwrite a later change.
   *
   * @param observedState the node's last state; the call fails if its role or setting has changed
   *     since
   * @return a position after every commit that an earlier setting acknowledged; empty on a standby,
   *     for an empty list, or if the primary has not fully applied the list yet
   */
  default Optional<Lsn> setManagedStandbys(
      Node node, ServerState observedState, String names, Authorization authorization)
      throws NodeOperationException, InterruptedException {
    throw new NodeOperationException(
        false, "synchronous standbys cannot be managed on " + node.name());
  }
}
