package org.failoverdashboard.failover.internal.ledger;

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
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Ledger;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.jspecify.annotations.Nullable;

/** Stores the intent of each failover step before the step is executed. */
final class StepRows {
  static final String INTEND =
      LeasedStatements.HELD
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

  private final LeasedStatements statements;
  private final FailoverRedo redo;
  private final Sealer sealer;
  private final String observer;
  private final ThreadFactory threads;

  StepRows(
      LeasedStatements statements,
      FailoverRedo redo,
      Sealer sealer,
      String observer,
      ThreadFactory threads) {
    this.threads = threads;
    this.statements = statements;
    this.redo = redo;
    this.sealer = sealer;
    this.observer = observer;
  }

  void intend(Claim claim, Map<Step, List<Node>> steps) throws LedgerException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    steps.forEach((step, nodes) -> nodes.forEach(node -> rows.add(row(claim, step, node, null))));
    record(claim, rows);
  }

  void intendCut(Claim claim, Map<Node, String> upstreams) throws LedgerException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Map.Entry<Node, String> upstream : upstreams.entrySet()) {
      Node node = upstream.getKey();
      rows.add(row(claim, Step.CUT, node, seal(node.id().value(), upstream.getValue())));
    }
    record(claim, rows);
  }

  private byte[] seal(UUID context, String secret) throws LedgerException {
    try {
      return sealer.seal(context, secret);
    } catch (MissingSecretException missing) {
      String reason = "cannot encrypt a standby's primary_conninfo: " + missing.getMessage();
      throw new LedgerException(LedgerException.Kind.UNAVAILABLE, reason, missing);
    }
  }

  private @Nullable Object[] row(Claim claim, Step step, Node node, byte @Nullable [] upstream) {
    return new @Nullable Object[] {step.name(), node.id().value(), observer, upstream, claim.id()};
  }

  private void record(Claim claim, List<@Nullable Object[]> rows) throws LedgerException {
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
  private static void awaitAnswer(FutureTask<Boolean> recording) throws LedgerException {
    try {
      recording.get(Ledger.ANSWER.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof LedgerException told) {
        throw told;
      }
      throw new IllegalStateException(failed.getCause());
    } catch (TimeoutException silent) {
      recording.cancel(true);
      String reason =
          "the control database did not respond within " + Ledger.ANSWER.toMillis() + " ms";
      throw new LedgerException(LedgerException.Kind.UNAVAILABLE, reason, silent);
    } catch (InterruptedException stopped) {
      recording.cancel(true);
      Thread.currentThread().interrupt();
      throw new LedgerException(
          LedgerException.Kind.UNAVAILABLE,
          "interrupted while waiting for the control database",
          stopped);
    }
  }

  /** Checks that upstreams can be encrypted. */
  void rehearseSealing() throws LedgerException {
    var _ = seal(NO_ID, "");
  }

  /** Runs the intent statement without matching any row. */
  void rehearse(long token, UUID noId) throws LedgerException {
    byte[] sealed = seal(noId, "");
    statements.update(INTEND, token, Step.CUT.name(), noId, observer, sealed, noId);
  }

  /** What it streamed from last; empty where it was never seen to. */
  String lastUpstream(Node standby) throws LedgerException {
    UUID node = standby.id().value();
    return statements
        .read(UPSTREAMS, row -> sealer.open(node, row.getBytes(1)), node, node)
        .stream()
        .filter(upstream -> !upstream.isEmpty())
        .findFirst()
        .orElse("");
  }

  private record Row(Step step, NodeId node, @Nullable String upstream) {}

  Progress progress(Claim claim) throws LedgerException {
    Map<NodeId, String> upstreams = new HashMap<>();
    NodeId promoting = null;
    boolean fencing = false;
    boolean heldBack = false;
    for (Row row : statements.read(READ, this::read, claim.id())) {
      if (row.upstream() != null) {
        upstreams.put(row.node(), row.upstream());
      }
      promoting = row.step() == Step.PROMOTE ? row.node() : promoting;
      fencing |= row.step() == Step.FENCE;
      heldBack =
          row.step() != Step.PROMOTE
              && (heldBack || (promoting != null && row.step() == Step.RESTORE));
    }
    return new Progress(promoting, fencing, upstreams, heldBack);
  }

  private Row read(ResultSet row) throws SQLException {
    UUID node = row.getObject(2, UUID.class);
    byte[] sealed = row.getBytes(3);
    String upstream = sealed == null ? null : sealer.open(node, sealed);
    return new Row(Step.valueOf(row.getString(1)), new NodeId(node), upstream);
  }
}
