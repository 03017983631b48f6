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

  private static final String EXPIRE_SQL =
      """
      update lost_transaction_report set sealed_rows = null
      where sealed_rows is not null and created_at < clock_timestamp() - interval '30 days'
      """;

  private record Download(String cluster, LostRows rows) {}

  private final DataSource database;
  private final SecretCipher cipher;
  private final AuditedDatabase audited;
  private final EventEmitter emitter;
  private final Actor instance;

  @Inject
  public LostTransactionStore(
      DataSource database,
      SecretCipher cipher,
      AuditedDatabase audited,
      EventEmitter emitter,
      @Setting.Value(Setting.INSTANCE) String instance) {
    this.database = database;
    this.cipher = cipher;
    this.audited = audited;
    this.emitter = emitter;
    this.instance = Actor.observer(instance);
  }

  /**
   * Stores the report that a rejoin printed, if the rejoin belongs to an incident.
   *
   * @throws IllegalArgumentException if the report is invalid
   */
  public void save(RejoinAction.Request rejoin, String lines) throws SQLException {
    UUID incident = rejoin.incident();
    if (incident == null) {
      return;
    }
    String node = rejoin.node().name();
    ScriptReport.Parts parts = ScriptReport.split(lines);
    LostTransactionReport report =
        new ScriptReport(node, parts.summary(), isLossExcluded(incident)).report(true);
    long count = report.transactionCount();
    UUID cluster = rejoin.cluster().id().value();
    if (Sql.update(
            database,
            SAVE_SQL,
            incident,
            node,
            cluster,
            count,
            parts.summary(),
            encrypt(incident, parts.rows()))
        == 0) {
      return;
    }
    String directory = report.saved().directory();
    emitter.write(
        rejoin.cluster().name(),
        "node.diverged_wal_saved",
        instance,
        incident,
        "%s on %s; its diverged WAL is saved in %s on its host"
            .formatted(report.summary(), node, directory),
        Map.of(
            "node",
            node,
            "directory",
            directory,
            "bytes",
            report.saved().bytes(),
            "transactions",
            count,
            "complete",
            report.complete(),
            "loss_excluded",
            report.lossExcluded()));
  }

  private byte @Nullable [] encrypt(UUID incident, String rows) {
    try {
      return rows.isEmpty() ? null : cipher.encrypt(incident, rows);
    } catch (MissingSecretException _) {
      return null; // The report then says where the rows are.
    }
  }

  public void expireRows() throws SQLException {
    Sql.update(database, EXPIRE_SQL);
  }

  @Override
  public List<LostTransactionReport> reports(UUID incident) {
    boolean lossless = SqlErrors.unchecked(() -> isLossExcluded(incident));
    return audited.list(
        REPORTS_SQL, row -> readSummary(row, lossless).report(row.getBoolean(3)), incident);
  }

  @Override
  public Optional<LostRows> download(UUID incident, String table, Actor actor) {
    boolean lossless = SqlErrors.unchecked(() -> isLossExcluded(incident));
    Optional<Download> download =
        audited
            .list(ROWS_SQL, row -> readDownload(row, incident, table, lossless), incident)
            .stream()
            .flatMap(Optional::stream)
            .findFirst();
    download.ifPresent(found -> auditDownload(incident, found, actor));
    return download.map(Download::rows);
  }

  private Optional<Download> readDownload(
      ResultSet row, UUID incident, String table, boolean lossless) throws SQLException {
    String cluster = row.getString(4);
    return readSummary(row, lossless)
        .rows(table, cipher.decrypt(incident, row.getBytes(3)))
        .map(rows -> new Download(cluster, rows));
  }

  /** Commits the event first, so that no download goes unrecorded. */
  private void auditDownload(UUID incident, Download download, Actor actor) {
    LostRows rows = download.rows();
    String table = String.join(".", rows.database(), rows.schema(), rows.table());
    DomainEvent event =
        emitter.event(
            download.cluster(),
            "cluster.lost_rows_downloaded",
            actor,
            "downloaded the %s rows of %s"
                .formatted(rows.lossExcluded() ? "unacknowledged" : "lost", table),
            Map.of("incident", incident.toString(), "table", table, "rows", rows.rows().size()));
    audited.commit(_ -> event, List::of);
  }

  /**
   * Stricter than the incident's flag: it is false if any role is known to commit asynchronously.
   */
  private boolean isLossExcluded(UUID incident) throws SQLException {
    return Sql.one(database, LOSS_EXCLUDED_SQL, row -> row.getBoolean(1), incident);
  }

  private static ScriptReport readSummary(ResultSet row, boolean lossless) throws SQLException {
    return new ScriptReport(row.getString(1), row.getString(2), lossless);
  }
}
