package org.failoverdashboard.simulation.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.monitoring.domain.WriteStallDetector;

/** Commits that wait: for the disk first, then for the synchronous standbys. */
final class PendingCommits {
  private record Waiting(WalRecord row, int index, Consumer<Boolean> answer) {}

  private record Unwritten(String what, Consumer<Boolean> answer) {}

  private final SimulatedServer server;
  private final ServerEventListener serverEventListener;
  private final List<Unwritten> unwritten = new ArrayList<>();
  private final List<Waiting> waiting = new ArrayList<>();

  PendingCommits(SimulatedServer server, ServerEventListener serverEventListener) {
    this.server = server;
    this.serverEventListener = serverEventListener;
  }

  /**
   * @param answer true when it is acknowledged; false when the client is told that it failed, which
   *     says nothing of whether it is in the log
   */
  void commit(String what, boolean insists, Consumer<Boolean> answer) {
    if (!server.takesWrites() && !(insists && server.works() && !server.standby())) {
      answer.accept(false);
      return;
    }
    unwritten.add(new Unwritten(what, answer));
    flush();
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
    server.senders().send();
    release();
  }

  /** Acknowledges what enough standbys hold by now. */
  void release() {
    SynchronousNames names = server.settings().synchronous();
    int upTo =
        names.count() == 0 ? Integer.MAX_VALUE : names.replicated(server.senders().flushed());
    List<Waiting> done = waiting.stream().filter(commit -> commit.index() < upTo).toList();
    waiting.removeAll(done);
    for (Waiting commit : done) {
      serverEventListener.acknowledged(server, commit.row(), commit.index());
      commit.answer().accept(true);
    }
  }

  /**
   * Gives up the wait of the oldest commit, as {@code pg_cancel_backend} does: PostgreSQL then
   * acknowledges it with a warning, which the writers of this world take for a failure.
   */
  void cancelOldest() {
    if (!waiting.isEmpty()) {
      waiting.removeFirst().answer().accept(false);
    }
  }

  /** Cancels the wait of that commit, if it is the standbys that it waits for. */
  boolean cancel(String what) {
    List<Waiting> cancelled = waiting.stream().filter(one -> one.row().is(what)).toList();
    waiting.removeAll(cancelled);
    cancelled.forEach(one -> one.answer().accept(false));
    return !cancelled.isEmpty();
  }

  String waitsFor(String what) {
    if (unwritten.stream().anyMatch(one -> one.what().equals(what))) {
      return "IO/WALSync";
    }
    return waiting.stream().anyMatch(one -> one.row().is(what))
        ? WriteStallDetector.WAITS_FOR_STANDBYS
        : WriteProbe.WAITS_FOR_CLIENT;
  }

  /** Ends all that wait without a word. Returns how many there were. */
  int lose() {
    int ended = waiting.size() + unwritten.size();
    waiting.clear();
    unwritten.clear();
    return ended;
  }
}
