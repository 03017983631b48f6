package org.failoverdashboard.failover.internal.repository;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores the intent of each failover step before the step is executed. */
final class FailoverStepStore {
  static final String INTEND =
      LeaseGuardedStatements.HELD
          + """
          insert into failover_step as kept (failover_id, step, node_id, observer, token, upstream)
          select failover.id, ?, ?, ?, held.token, ? from held, failover
          where failover.id = ? and failover.state = 'RUNNING'
          on conflict (failover_id, step, node_id) do update
            set observer = excluded.observer, token = excluded.token,
                intended_at = clock_timestamp()
          """;

  private static final String READ =
      """
      select step, node_id, upstream from failover_step where failover_id = ? order by intended_at
      """;

  private static final String UPSTREAMS =
      """
      select upstream from (
        select upstream, intended_at as known_at from failover_step
        where node_id = ? and step = 'CUT' and upstream is not null
        union all
        select upstream, noted_at from node_upstream where node_id = ?) known
      order by known_at desc limit 10
      """;

  private static final UUID NO_ID = new UUID(0, 0);

  private final LeaseGuardedStatements statements;
  private final FailoverRedoLog redo;
  private final SecretCipher secretCipher;
  private final String observer;
  private final ThreadFactory threads;

  FailoverStepStore(
      LeaseGuardedStatements statements,
      FailoverRedoLog redo,
      SecretCipher secretCipher,
      String observer,
      ThreadFactory threads) {
    this.threads = threads;
    this.statements = statements;
    this.redo = redo;
    this.secretCipher = secretCipher;
    this.observer = observer;
  }

  void intend(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    steps.forEach((step, nodes) -> nodes.forEach(node -> rows.add(row(claim, step, node, null))));
    record(claim, rows);
  }

  void intendDetach(FailoverClaim claim, Map<Node, String> upstreams) throws FailoverLogException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Map.Entry<Node, String> upstream : upstreams.entrySet()) {
      Node node = upstream.getKey();
      rows.add(row(claim, FailoverStep.CUT, node, encrypt(node.id().value(), upstream.getValue())));
    }
    record(claim, rows);
  }

  private byte[] encrypt(UUID context, String secret) throws FailoverLogException {
    try {
      return secretCipher.encrypt(context, secret);
    } catch (MissingSecretException missing) {
      String reason = "cannot encrypt a standby's primary_conninfo: " + missing.getMessage();
      throw new FailoverLogException(FailoverLogException.Kind.UNAVAILABLE, reason, missing);
    }
  }

  private @Nullable Object[] row(
      FailoverClaim claim, FailoverStep step, Node node, byte @Nullable [] upstream) {
    return new @Nullable Object[] {step.name(), node.id().value(), observer, upstream, claim.id()};
  }

  private void record(FailoverClaim claim, List<@Nullable Object[]> rows)
      throws FailoverLogException {
    FutureTask<Boolean> recording =
        new FutureTask<>(() -> {
          String otherwise = "this instance is no longer the leader, or the failover has ended";
          statements.batch(INTEND, claim.token(), rows, otherwise);
          rows.forEach(row -> redo.intended(claim, INTEND, row));
          return true;
        });
    threads.newThread(recording).start();
    awaitAnswer(recording);
  }

  /**
   * The timeouts of the data source are longer, and may pass one after the other: for a kept
   * connection that is tried first, for a new one, and for the answer.
   */
  private static void awaitAnswer(FutureTask<Boolean> recording) throws FailoverLogException {
    try {
      recording.get(FailoverLog.WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof FailoverLogException told) {
        throw told;
      }
      throw new IllegalStateException(failed.getCause());
    } catch (TimeoutException silent) {
      recording.cancel(true);
      String reason =
          "the control database did not respond within "
              + FailoverLog.WRITE_TIMEOUT.toMillis()
              + " ms";
      throw new FailoverLogException(FailoverLogException.Kind.UNAVAILABLE, reason, silent);
    } catch (InterruptedException stopped) {
      recording.cancel(true);
      Thread.currentThread().interrupt();
      throw new FailoverLogException(
          FailoverLogException.Kind.UNAVAILABLE,
          "interrupted while waiting for the control database",
          stopped);
    }
  }

  /** Checks that upstreams can be encrypted. */
  void checkEncryption() throws FailoverLogException {
    var _ = encrypt(NO_ID, "");
  }

  /** Runs the intent statement without matching any row. */
  void dryRun(long token, UUID noId) throws FailoverLogException {
    byte[] sealed = encrypt(noId, "");
    statements.update(INTEND, token, FailoverStep.CUT.name(), noId, observer, sealed, noId);
  }

  /** What it streamed from last; empty where it was never seen to. */
  String lastUpstream(Node standby) throws FailoverLogException {
    UUID node = standby.id().value();
    return statements
        .read(UPSTREAMS, row -> secretCipher.decrypt(node, row.getBytes(1)), node, node)
        .stream()
        .filter(upstream -> !upstream.isEmpty())
        .findFirst()
        .orElse("");
  }

  private record Row(FailoverStep step, NodeId node, @Nullable String upstream) {}

  FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    Map<NodeId, String> upstreams = new HashMap<>();
    NodeId promoting = null;
    boolean fencing = false;
    boolean heldBack = false;
    for (Row row : statements.read(READ, this::read, claim.id())) {
      if (row.upstream() != null) {
        upstreams.put(row.node(), row.upstream());
      }
      promoting = row.step() == FailoverStep.PROMOTE ? row.node() : promoting;
      fencing |= row.step() == FailoverStep.FENCE;
      heldBack =
          row.step() != FailoverStep.PROMOTE
              && (heldBack || (promoting != null && row.step() == FailoverStep.RESTORE));
    }
    return new FailoverProgress(promoting, fencing, upstreams, heldBack);
  }

  private Row read(ResultSet row) throws SQLException {
    UUID node = row.getObject(2, UUID.class);
    byte[] sealed = row.getBytes(3);
    String upstream = sealed == null ? null : secretCipher.decrypt(node, sealed);
    return new Row(FailoverStep.valueOf(row.getString(1)), new NodeId(node), upstream);
  }
}
