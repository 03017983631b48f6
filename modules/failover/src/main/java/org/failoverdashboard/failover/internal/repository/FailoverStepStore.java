package org.failoverdashboard.failover.internal.repository;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.RecordMaps;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores the intent of each failover step before the step is executed. */
final class FailoverStepStore {
  static final String INSERT_INTENT_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          insert into failover_step as kept (failover_id, step, node_id, observer, token, upstream, assessment)
          select failover.id, ?, ?, ?, held.token, ?, ?::jsonb from held, failover
          where failover.id = ? and failover.state = 'RUNNING'
          on conflict (failover_id, step, node_id) do update
            set observer = excluded.observer, token = excluded.token,
                intended_at = clock_timestamp(),
                assessment = coalesce(excluded.assessment, kept.assessment)
          """;

  private static final String IMPORT_SQL =
      """
      insert into failover_step (failover_id, step, node_id, observer, token, upstream, assessment)
      values (?, ?, ?, ?, 0, ?, ?::jsonb)
      """;

  private static final String SELECT_SQL =
      """
      select step, node_id, upstream, assessment from failover_step
      where failover_id = ? order by intended_at
      """;

  private static final String UPSTREAMS_SQL =
      """
      select upstream from (
        select upstream, intended_at as known_at from failover_step
        where node_id = ? and step = 'CUT' and upstream is not null
        union all
        select upstream, noted_at from node_upstream where node_id = ?) known
      order by known_at desc limit 10
      """;

  private static final UUID NO_ID = new UUID(0, 0);
  private static final JsonMapper JSON = new JsonMapper();

  /** After these steps, the former primary may acknowledge commits again. */
  private static final Set<FailoverStep> ROLLBACK_STEPS =
      Set.of(FailoverStep.RESTORE, FailoverStep.UNFENCE, FailoverStep.RELEASE);

  private final LeaseGuardedStatements statements;
  private final FailoverRedoLog redo;
  private final SecretCipher secretCipher;
  private final String instanceName;

  FailoverStepStore(
      LeaseGuardedStatements statements,
      FailoverRedoLog redo,
      SecretCipher secretCipher,
      String instanceName) {
    this.statements = statements;
    this.redo = redo;
    this.secretCipher = secretCipher;
    this.instanceName = instanceName;
  }

  void recordIntent(
      FailoverClaim claim,
      Map<FailoverStep, List<Node>> steps,
      @Nullable PromotionAssessment assessment)
      throws FailoverLogException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    steps.forEach((step, nodes) ->
        nodes.forEach(node ->
            rows.add(
                rowValues(
                    claim, step, node, null, step == FailoverStep.PROMOTE ? assessment : null))));
    writeRows(claim, rows);
  }

  void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Map.Entry<Node, String> upstreamEntry : upstreams.entrySet()) {
      Node node = upstreamEntry.getKey();
      rows.add(
          rowValues(
              claim,
              FailoverStep.DETACH,
              node,
              encrypt(node.id().value(), upstreamEntry.getValue()),
              null));
    }
    writeRows(claim, rows);
  }

  /** The former primary counts as possibly fenced, so that a rollback unfences it. */
  void importProgress(
      Connection connection, UUID failover, NodeId formerPrimary, FailoverProgress progress)
      throws SQLException {
    for (Map.Entry<NodeId, String> upstream : progress.upstreams().entrySet()) {
      UUID node = upstream.getKey().value();
      byte[] ciphertext = secretCipher.encrypt(node, upstream.getValue());
      Sql.update(
          connection,
          IMPORT_SQL,
          failover,
          StoredNames.of(FailoverStep.DETACH),
          node,
          instanceName,
          ciphertext,
          null);
    }
    Sql.update(
        connection,
        IMPORT_SQL,
        failover,
        StoredNames.of(FailoverStep.FENCE),
        formerPrimary.value(),
        instanceName,
        null,
        null);
    Sql.update(
        connection,
        IMPORT_SQL,
        failover,
        StoredNames.of(FailoverStep.PROMOTE),
        progress.promotingNode().orElseThrow().value(),
        instanceName,
        null,
        toJson(progress.assessment()));
  }

  private byte[] encrypt(UUID context, String secret) throws FailoverLogException {
    try {
      return secretCipher.encrypt(context, secret);
    } catch (MissingSecretException missing) {
      String reason = "cannot encrypt a standby's primary_conninfo: " + missing.getMessage();
      throw new FailoverLogException(FailoverLogException.Kind.UNAVAILABLE, reason, missing);
    }
  }

  private @Nullable Object[] rowValues(
      FailoverClaim claim,
      FailoverStep step,
      Node node,
      byte @Nullable [] upstream,
      @Nullable PromotionAssessment assessment) {
    return new @Nullable Object[] {
      StoredNames.of(step),
      node.id().value(),
      instanceName,
      upstream,
      assessment == null ? null : toJson(assessment),
      claim.id()
    };
  }

  private static String toJson(PromotionAssessment assessment) {
    return JSON.valueToTree(RecordMaps.write(assessment)).toString();
  }

  private static PromotionAssessment parseAssessment(@Nullable String json) throws SQLException {
    try {
      return json == null
          ? PromotionAssessment.UNKNOWN
          : RecordMaps.read(JSON.readValue(json, Map.class), PromotionAssessment.class);
    } catch (JsonProcessingException failure) {
      throw new SQLException("failover_step.assessment is not a JSON object", failure);
    }
  }

  private void writeRows(FailoverClaim claim, List<@Nullable Object[]> rows)
      throws FailoverLogException {
    String failureMessage = "this instance is no longer the leader, or the failover has ended";
    statements.recordIntents(INSERT_INTENT_SQL, claim.token(), rows, failureMessage);
    rows.forEach(row -> redo.recordIntent(claim, INSERT_INTENT_SQL, row));
  }

  /** Checks that upstreams can be encrypted. */
  void checkEncryption() throws FailoverLogException {
    var _ = encrypt(NO_ID, "");
  }

  /** Runs the intent statement without matching any row. */
  void dryRun(long token, UUID placeholderId) throws FailoverLogException {
    byte[] ciphertext = encrypt(placeholderId, "");
    statements.update(
        INSERT_INTENT_SQL,
        token,
        StoredNames.of(FailoverStep.DETACH),
        placeholderId,
        instanceName,
        ciphertext,
        toJson(new PromotionAssessment(Lsn.ZERO, new DataLoss.Unwaited(0, List.of()))),
        placeholderId);
  }

  /** What it streamed from last; empty where it was never seen to. */
  String lastUpstream(Node standby) throws FailoverLogException {
    UUID node = standby.id().value();
    return statements
        .read(UPSTREAMS_SQL, row -> secretCipher.decrypt(node, row.getBytes(1)), node, node)
        .stream()
        .filter(upstream -> !upstream.isEmpty())
        .findFirst()
        .orElse("");
  }

  private record Row(
      FailoverStep step, NodeId node, @Nullable String upstream, PromotionAssessment assessment) {}

  FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    Map<NodeId, String> upstreamsByNode = new HashMap<>();
    NodeId promotingNode = null;
    boolean fencingStarted = false;
    boolean heldBack = false;
    PromotionAssessment assessment = PromotionAssessment.UNKNOWN;
    for (Row row : statements.read(SELECT_SQL, this::readRow, claim.id())) {
      if (row.upstream() != null) {
        upstreamsByNode.put(row.node(), row.upstream());
      }
      if (row.step() == FailoverStep.PROMOTE) {
        promotingNode = row.node();
        assessment = row.assessment();
      } else if (ROLLBACK_STEPS.contains(row.step())) {
        assessment = assessment.withUnknownLoss();
      }
      fencingStarted |= row.step() == FailoverStep.FENCE;
      heldBack =
          row.step() != FailoverStep.PROMOTE
              && (heldBack || (promotingNode != null && row.step() == FailoverStep.RESTORE));
    }
    return new FailoverProgress(
        promotingNode, fencingStarted, upstreamsByNode, heldBack, assessment);
  }

  private Row readRow(ResultSet row) throws SQLException {
    UUID node = row.getObject(2, UUID.class);
    byte[] ciphertext = row.getBytes(3);
    String upstreamConninfo = ciphertext == null ? null : secretCipher.decrypt(node, ciphertext);
    return new Row(
        StoredNames.parse(FailoverStep.class, row.getString(1)),
        new NodeId(node),
        upstreamConninfo,
        parseAssessment(row.getString(4)));
  }
}
