package org.failoverdashboard.failover.internal.losttransactions;

import jakarta.inject.Inject;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.failover.api.LostRows;
import org.failoverdashboard.failover.api.LostTransactionReport;
import org.failoverdashboard.failover.api.LostTransactionService;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.jspecify.annotations.Nullable;

/** Stores lost-transactions reports in the control database, with their rows encrypted. */
@SingletonBean
public final class LostTransactionStore implements LostTransactionService {
  /** A retried rejoin reports again, and may find less if the server has recycled WAL since. */
  private static final String SAVE_SQL =
      """
      insert into lost_transaction_report as stored
        (incident_id, node, cluster_id, transactions, report, sealed_rows)
      values (?, ?, ?, ?, ?, ?)
      on conflict (incident_id, node) do update
        set transactions = excluded.transactions, report = excluded.report,
            sealed_rows = excluded.sealed_rows, created_at = excluded.created_at
        where excluded.transactions > stored.transactions
      """;

  /** The failover that ended a timeline, unless it is proved to have lost nothing. */
  private static final String INCIDENT_SQL =
      """
      select incident_id from (
        select incident_id, nothing_lost from failover
        where cluster_id = ? and old_timeline = ? and state = 'COMPLETED' order by term desc limit 1) latest
      where not nothing_lost
      """;

  private static final String REPORTS_SQL =
      """
      select node, report, sealed_rows is not null from lost_transaction_report
      where incident_id = ? order by node
      """;

  private static final String ROWS_SQL =
      """
      select node, report, sealed_rows, cluster.name
      from lost_transaction_report join cluster on cluster.id = cluster_id
      where incident_id = ? and sealed_rows is not null
      """;

  /** An asynchronous former primary can acknowledge commits even after a lossless switchover. */
  private static final String LOSS_EXCLUDED_SQL =
      """
      select coalesce(bool_and(nothing_lost and synchronous_standby_names <> ''), false) from failover
      where incident_id = ? and state <> 'ABANDONED'
      """;

  /** A node that was promoted and then passed over also ran without its standbys. */
  private static final String KEPT_RUNNING_SQL =
      """
      select exists (select from event where incident = ? and type = 'incident.promoted'
                       and payload @> '{"loss_unverified": true}')
          or exists (select from failover where incident_id = ? and state <> 'ABANDONED' and old_primary <> ?)
      """;

  /** The former primary's host may be gone, so these rows can be the only copy. */
  private static final String EXPIRE_SQL =
      """
      update lost_transaction_report set sealed_rows = null
      where sealed_rows is not null and created_at < clock_timestamp() - interval '30 days'
        and not incident_awaits_closure(incident_id)
        and not exists (select from event where incident = incident_id and type = 'cluster.loss_reviewed'
                          and at >= clock_timestamp() - interval '30 days')
      """;

  private record Download(String cluster, LostRows rows) {}

  private final DataSource dataSource;
  private final SecretCipher cipher;
  private final AuditedDatabase audited;
  private final EventEmitter emitter;
  private final Actor instanceActor;

  @Inject
  public LostTransactionStore(
      DataSource dataSource,
      SecretCipher cipher,
      AuditedDatabase audited,
      EventEmitter emitter,
      @Setting.Value(Setting.INSTANCE) String instance) {
    this.dataSource = dataSource;
    this.cipher = cipher;
    this.audited = audited;
    this.emitter = emitter;
    this.instanceActor = Actor.instance(instance);
  }

  /**
   * Stores the report that a rejoin printed, if it belongs to an incident.
   *
   * @throws IllegalArgumentException if the report is invalid
   */
  public void save(RejoinAction.Request rejoin, String lines) throws SQLException {
    ScriptReport script =
        new ScriptReport(rejoin.node().name(), ScriptReport.split(lines).summary(), false);
    UUID incidentId =
        rejoin.incident() == null && script.isFromStandby()
            ? findIncident(rejoin, script.report(false))
            : rejoin.incident();
    if (incidentId == null) {
      return;
    }
    String node = rejoin.node().name();
    UUID nodeId = rejoin.node().id().value();
    boolean keptRunning =
        Sql.one(
            dataSource, KEPT_RUNNING_SQL, row -> row.getBoolean(1), incidentId, incidentId, nodeId);
    // The report keeps this fact, because it outlives the events.
    ScriptReport.Parts parts =
        ScriptReport.split(keptRunning ? ScriptReport.KEPT_RUNNING_LINE + lines : lines);
    LostTransactionReport report =
        new ScriptReport(node, parts.summary(), isLossExcluded(incidentId)).report(true);
    long transactionCount = report.transactionCount();
    UUID cluster = rejoin.cluster().id().value();
    if (Sql.update(
            dataSource,
            SAVE_SQL,
            incidentId,
            node,
            cluster,
            transactionCount,
            parts.summary(),
            encryptRows(incidentId, parts.rows()))
        == 0) {
      return;
    }
    String directory = report.saved().directory();
    emitter.write(
        rejoin.cluster().name(),
        "node.diverged_wal_saved",
        instanceActor,
        incidentId,
        "%s on %s; its diverged WAL is saved in %s on its host"
            .formatted(report.summary(), node, directory),
        Map.of(
            "node",
            node,
            "directory",
            directory,
            "standby",
            script.isFromStandby(),
            "bytes",
            report.saved().bytes(),
            "transactions",
            transactionCount,
            "complete",
            report.complete(),
            "loss_excluded",
            report.lossExcluded(),
            "loss_unreviewed",
            !report.lossExcluded() && (transactionCount > 0 || !report.complete())));
  }

  /** Returns the incident that lost a standby's transactions; null if there is none. */
  private @Nullable UUID findIncident(RejoinAction.Request rejoin, LostTransactionReport report)
      throws SQLException {
    if (report.transactionCount() == 0 && report.complete()) {
      return null;
    }
    UUID cluster = rejoin.cluster().id().value();
    return Sql.list(
            dataSource,
            INCIDENT_SQL,
            row -> row.getObject(1, UUID.class),
            cluster,
            report.timeline())
        .stream()
        .findFirst()
        .orElse(null);
  }

  private byte @Nullable [] encryptRows(UUID incidentId, String rows) {
    try {
      return rows.isEmpty() ? null : cipher.encrypt(incidentId, rows);
    } catch (MissingSecretException _) {
      return null; // The report then says where the rows are.
    }
  }

  public void expireRows() throws SQLException {
    Sql.update(dataSource, EXPIRE_SQL);
  }

  @Override
  public List<LostTransactionReport> reports(UUID incidentId) {
    boolean lossless = SqlErrors.unchecked(() -> isLossExcluded(incidentId));
    return audited.list(
        REPORTS_SQL, row -> readSummary(row, lossless).report(row.getBoolean(3)), incidentId);
  }

  @Override
  public Optional<LostRows> download(UUID incidentId, String table, Actor actor) {
    boolean lossless = SqlErrors.unchecked(() -> isLossExcluded(incidentId));
    Optional<Download> download =
        audited
            .list(ROWS_SQL, row -> readDownload(row, incidentId, table, lossless), incidentId)
            .stream()
            .flatMap(Optional::stream)
            .findFirst();
    download.ifPresent(found -> auditDownload(incidentId, found, actor));
    return download.map(Download::rows);
  }

  private Optional<Download> readDownload(
      ResultSet row, UUID incidentId, String table, boolean lossless) throws SQLException {
    String cluster = row.getString(4);
    return readSummary(row, lossless)
        .rows(table, cipher.decrypt(incidentId, row.getBytes(3)))
        .map(rows -> new Download(cluster, rows));
  }

  /** Commits the event first, so that no download goes unrecorded. */
  private void auditDownload(UUID incidentId, Download download, Actor actor) {
    LostRows rows = download.rows();
    String table = String.join(".", rows.database(), rows.schema(), rows.table());
    DomainEvent event =
        emitter.event(
            download.cluster(),
            "cluster.lost_rows_downloaded",
            actor,
            "downloaded the %s rows of %s"
                .formatted(rows.lossExcluded() ? "unacknowledged" : "lost", table),
            Map.of("incident", incidentId.toString(), "table", table, "rows", rows.rows().size()));
    audited.commit(_ -> event, List::of);
  }

  /**
   * Stricter than the incident's flag: it is false if any role is known to commit asynchronously.
   */
  private boolean isLossExcluded(UUID incidentId) throws SQLException {
    return Sql.one(dataSource, LOSS_EXCLUDED_SQL, row -> row.getBoolean(1), incidentId);
  }

  private static ScriptReport readSummary(ResultSet row, boolean lossless) throws SQLException {
    return new ScriptReport(row.getString(1), row.getString(2), lossless);
  }
}
