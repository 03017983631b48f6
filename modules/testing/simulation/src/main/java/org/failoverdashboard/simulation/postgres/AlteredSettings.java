package org.failoverdashboard.simulation.postgres;

import org.jspecify.annotations.Nullable;

/** The {@code ALTER SYSTEM} settings of a simulated server, which survive a crash. */
public final class AlteredSettings {
  private String upstream = "";
  private boolean readOnly;
  private SynchronousNames synchronous = SynchronousNames.NONE;
  private @Nullable String receiverTimeout;

  /**
   * The identifier with which the primary was quiesced, and its previous synchronous standby names.
   */
  private record Quiesced(String whom, SynchronousNames instead) {}

  private @Nullable Quiesced quiesced;

  /** The server named in {@code primary_conninfo}; empty when cut. */
  public String upstream() {
    return upstream;
  }

  /** {@code default_transaction_read_only}. */
  public boolean readOnly() {
    return readOnly;
  }

  public SynchronousNames synchronous() {
    return synchronous;
  }

  /** Returns {@code wal_receiver_timeout} as written, or null if it is not set. */
  public @Nullable String receiverTimeout() {
    return receiverTimeout;
  }

  public void upstream(String server) {
    upstream = server;
  }

  public void synchronous(SynchronousNames names) {
    synchronous = names;
  }

  /** Read-only, and commits wait for a standby that does not exist. */
  public void quiesce(long term) {
    quiesce("term " + term);
  }

  /**
   * Fences an old primary.
   *
   * @param holdCommits false when it is read-only, and nothing else
   */
  public void fence(boolean holdCommits) {
    if (holdCommits) {
      quiesce("fenced");
    }
    readOnly = true;
  }

  private void quiesce(String owner) {
    SynchronousNames originalNames = quiesced == null ? synchronous : quiesced.instead();
    quiesced = new Quiesced(owner, originalNames);
    synchronous = SynchronousNames.blockingAllCommits(owner);
    readOnly = true;
  }

  public boolean quiescedIn(long term) {
    return quiesced != null && quiesced.whom().equals("term " + term);
  }

  /** Whatever fenced or quiesced it, it takes writes again, once it can. */
  public void lower() {
    if (quiesced != null) {
      synchronous = quiesced.instead();
      quiesced = null;
    }
    readOnly = false;
  }

  public void receiverTimeout(@Nullable String timeout) {
    receiverTimeout = timeout;
  }
}
