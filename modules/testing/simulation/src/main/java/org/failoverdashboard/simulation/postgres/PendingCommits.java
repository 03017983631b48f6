package org.failoverdashboard.simulation.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.monitoring.domain.WriteStallDetector;

/** Commits that wait: for the disk first, then for the synchronous standbys. */
public final class PendingCommits {
  private record Waiting(WalRecord row, int index, Consumer<Boolean> answer) {}

  private record Unwritten(String what, Consumer<Boolean> answer) {}

  private final SimulatedServer server;
  private final ServerEventListener serverEventListener;
  private final List<Unwritten> unwritten = new ArrayList<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private int maxConnections = Integer.MAX_VALUE;

  PendingCommits(SimulatedServer server, ServerEventListener serverEventListener) {
    this.server = server;
    this.serverEventListener = serverEventListener;
  }

  /**
   * @param forceWrite whether the client overrides the read-only default
   * @param callback receives true when the commit is acknowledged, and false when it fails. A
   *     failed commit may still be in the WAL
   */
  public void commit(String label, boolean forceWrite, Consumer<Boolean> callback) {
    if (takeAllConnections()
        || (!server.takesWrites() && !(forceWrite && server.works() && !server.standby()))) {
      callback.accept(false);
      return;
    }
    unwritten.add(new Unwritten(label, callback));
    flush();
  }

  public void setMaxConnections(int limit) {
    maxConnections = limit;
  }

  /** A waiting commit keeps its connection after its client has given up. */
  public boolean takeAllConnections() {
    return waiting.size() >= maxConnections;
  }

  /** Ends the oldest commits until that many connections are free, and returns their number. */
  public int freeConnections(int needed) {
    int excess = Math.max(0, waiting.size() + needed - maxConnections);
    for (int i = 0; i < excess; i++) {
      cancelOldest();
    }
    return excess;
  }

  /** Writes what waits for the disk. */
  void flush() {
    if (server.wedged() || unwritten.isEmpty()) {
      return;
    }
    for (Unwritten commit : unwritten) {
      WalRecord walRecord = serverEventListener.newRow(server, commit.what());
      waiting.add(new Waiting(walRecord, server.wal().size(), commit.answer()));
      server.wal().append(walRecord);
    }
    unwritten.clear();
    server.senders().sendNewWal();
    releaseReplicated();
  }

  /** Acknowledges what enough standbys hold by now. */
  void releaseReplicated() {
    releaseReplicated(server.settings().synchronous());
  }

  /**
   * @param gateList the list whose gates count
   */
  void releaseReplicated(SynchronousNames gateList) {
    SynchronousNames names = server.settings().synchronous();
    int replicatedRows =
        names.count() == 0
            ? Integer.MAX_VALUE
            : names.replicatedRows(
                server.senders().flushedByStandby(),
                server.senders().gates().flushedRows(gateList));
    List<Waiting> replicatedCommits =
        waiting.stream().filter(commit -> commit.index() < replicatedRows).toList();
    waiting.removeAll(replicatedCommits);
    for (Waiting commit : replicatedCommits) {
      serverEventListener.acknowledged(server, commit.row(), commit.index());
      commit.answer().accept(true);
    }
  }

  /**
   * Gives up the wait of the oldest commit, as {@code pg_cancel_backend} does: PostgreSQL then
   * acknowledges it with a warning, which the writers of this world take for a failure.
   */
  public void cancelOldest() {
    if (!waiting.isEmpty()) {
      waiting.removeFirst().answer().accept(false);
    }
  }

  /** Cancels the wait of that commit, if it is the standbys that it waits for. */
  public boolean cancel(String label) {
    List<Waiting> cancelledCommits =
        waiting.stream().filter(commit -> commit.row().hasLabel(label)).toList();
    waiting.removeAll(cancelledCommits);
    cancelledCommits.forEach(commit -> commit.answer().accept(false));
    return !cancelledCommits.isEmpty();
  }

  /** The wait event of the session that commits that, as {@code pg_stat_activity} has it. */
  public String waitEvent(String label) {
    if (unwritten.stream().anyMatch(commit -> commit.what().equals(label))) {
      return "IO/WALSync";
    }
    return waiting.stream().anyMatch(commit -> commit.row().hasLabel(label))
        ? WriteStallDetector.SYNC_REP_WAIT_EVENT
        : WriteProbe.CLIENT_WAIT_PREFIX;
  }

  /** Ends all that wait without a word. Returns how many there were. */
  public int discardAll() {
    int discardedCount = waiting.size() + unwritten.size();
    waiting.clear();
    unwritten.clear();
    return discardedCount;
  }
}
