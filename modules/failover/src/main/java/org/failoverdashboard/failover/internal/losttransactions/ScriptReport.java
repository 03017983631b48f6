package org.failoverdashboard.failover.internal.losttransactions;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.failoverdashboard.failover.api.LostRows;
import org.failoverdashboard.failover.api.LostRows.Origin;
import org.failoverdashboard.failover.api.LostTransactionReport;
import org.failoverdashboard.failover.api.LostTransactionReport.LostChange;
import org.failoverdashboard.failover.api.LostTransactionReport.LostTable;
import org.failoverdashboard.failover.api.LostTransactionReport.LostTransaction;
import org.failoverdashboard.failover.api.LostTransactionReport.SavedFiles;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON lines of rejoin.sh's report. Lines refer to a table by its file, as WAL records
 * do. Unknown line types are ignored, so that a newer script works. Invalid lines cause an {@link
 * IllegalArgumentException} that never quotes row values.
 */
public final class ScriptReport {
  private static final ObjectMapper JSON_MAPPER = new ObjectMapper();
  private static final Map<String, String> GAP_MESSAGES =
      Map.of(
          "wal",
              "Part of the diverged WAL was missing or could not be read with pg_waldump. There may be more transactions.",
          "row_limit",
              "The downloads are incomplete, because the rows exceed REPORT_ROWS or 8 MB. The saved WAL contains all changes.",
          "unreadable",
              "Some table names or rows could not be read. See report.log in the saved directory.");

  /**
   * Says that the server may have run without its standbys, so that clients could cancel the wait
   * of their commits. The script adds it for commits after a restart.
   */
  static final String KEPT_RUNNING_LINE = "{\"type\":\"kept_running\"}\n";

  /** The gaps that leave the number of transactions exact. */
  private static final List<String> ROW_GAP_REASONS = List.of("row_limit", "unreadable");

  /** The lines that viewers may read, and the lines with row values. */
  public record Parts(String summary, String rows) {}

  private final String node;
  private final boolean lossExcluded;
  private final Map<String, List<JsonNode>> linesByType;
  private final Map<String, JsonNode> tablesByFile;

  /**
   * @param lossExcluded whether the failover kept all acknowledged synchronous commits
   */
  public ScriptReport(String node, String summary, boolean lossExcluded) {
    this.node = node;
    linesByType =
        summary
            .lines()
            .map(ScriptReport::parseLine)
            .collect(Collectors.groupingBy(line -> textField(line, "type")));
    this.lossExcluded = lossExcluded && linesOfType("kept_running").isEmpty();
    tablesByFile = linesByFile("table");
    if (linesOfType("begin").size() != 1) {
      throw new IllegalArgumentException("the report must have exactly one header");
    }
  }

  /** Separates the row values, and leaves their counts in the summary. */
  public static Parts split(String report) {
    StringBuilder summaryLines = new StringBuilder();
    StringBuilder rowLines = new StringBuilder();
    Map<String, Long> rowCountsByFile = new HashMap<>();
    report
        .lines()
        .forEach(jsonLine -> {
          JsonNode line = parseLine(jsonLine);
          if (textField(line, "type").equals("row")) {
            rowCountsByFile.merge(textField(line, "file"), 1L, Long::sum);
            rowLines.append(line).append('\n');
          } else {
            summaryLines.append(line).append('\n');
          }
        });
    rowCountsByFile.forEach((file, count) ->
        summaryLines
            .append(
                JSON_MAPPER
                    .createObjectNode()
                    .put("type", "row_count")
                    .put("file", file)
                    .put("count", count))
            .append('\n'));
    return new Parts(summaryLines.toString(), rowLines.toString());
  }

  /** Builds the report. It offers no rows unless {@code rowsStored} is set. */
  public LostTransactionReport report(boolean rowsStored) {
    JsonNode header = linesOfType("begin").getFirst();
    Map<String, JsonNode> rowCountsByFile = rowsStored ? linesByFile("row_count") : Map.of();
    List<LostTransaction> transactions =
        linesOfType("transaction").stream().map(this::parseTransaction).toList();
    long transactionCount =
        linesOfType("totals").stream()
            .mapToLong(line -> longField(line, "transactions"))
            .findFirst()
            .orElse(transactions.size());
    return new LostTransactionReport(
        node,
        header.path("timeline").asInt(),
        textField(header, "diverged_at"),
        new SavedFiles(
            textField(header, "directory"),
            longField(header, "bytes"),
            header.path("days").asInt()),
        transactionCount,
        totalsByFile().values().stream()
            .map(change -> parseTable(change, rowCountsByFile.get(textField(change, "file"))))
            .toList(),
        transactions,
        limitations(header, transactionCount, rowsStored),
        isComplete(),
        hasAllRows(),
        lossExcluded,
        formatHeadline(transactionCount));
  }

  /** Whether a standby wrote the report. Its former primary had the same transactions. */
  boolean isFromStandby() {
    return linesOfType("begin").getFirst().path("standby").asBoolean();
  }

  /** After VACUUM FULL, the rows are in a file for which no change was counted. */
  private Map<String, JsonNode> totalsByFile() {
    Map<String, JsonNode> totals = new LinkedHashMap<>();
    Stream.concat(
            linesOfType("totals").stream().flatMap(this::tableChanges),
            linesOfType("row_count").stream())
        .forEach(line -> totals.putIfAbsent(textField(line, "file"), line));
    return totals;
  }

  private boolean isComplete() {
    return !linesOfType("totals").isEmpty()
        && linesOfType("gap").stream()
            .allMatch(gap -> ROW_GAP_REASONS.contains(textField(gap, "reason")));
  }

  /** An older script finds no rows in a file that was replaced, and reports no gap. */
  private boolean hasAllRows() {
    return isComplete()
        && linesOfType("gap").isEmpty()
        && (tracesRows() || tablesByFile.keySet().containsAll(totalsByFile().keySet()));
  }

  private boolean tracesRows() {
    return longField(linesOfType("begin").getFirst(), "version") >= 2;
  }

  private String formatHeadline(long total) {
    String transactionNoun =
        (lossExcluded ? " unacknowledged" : " lost")
            + (total == 1 ? " transaction" : " transactions");
    if (!isComplete()) {
      return (total == 0 ? "An unknown number of" : "At least " + total)
          + transactionNoun
          + " (incomplete report)";
    }
    return (total == 0 ? "No" : Long.toString(total))
        + transactionNoun
        + (hasAllRows() ? "" : " (incomplete downloads)");
  }

  /** Returns the rows of the table with that id, or empty if there are none. */
  public Optional<LostRows> rows(String id, String rowLines) {
    return tablesByFile.values().stream()
        .filter(table -> tableId(table).equals(id))
        .findFirst()
        .map(table ->
            new LostRows(
                textField(table, "database"),
                textField(table, "schema"),
                textField(table, "name"),
                arrayElements(table, "columns").map(JsonNode::asText).toList(),
                arrayElements(table, "key").map(JsonNode::asText).toList(),
                arrayElements(table, "triggers").map(JsonNode::asText).toList(),
                rowLines
                    .lines()
                    .map(ScriptReport::parseLine)
                    .filter(row -> tableId(row).equals(id))
                    .map(rowReader(table))
                    .toList(),
                hasAllRows(),
                lossExcluded,
                warnings(),
                node + linesOfType("begin").getFirst(),
                tablesWithRows(textField(table, "database"))))
        .filter(lostRows -> !lostRows.rows().isEmpty());
  }

  private List<LostRows.TableName> tablesWithRows(String database) {
    return linesOfType("row_count").stream()
        .flatMap(line -> Stream.ofNullable(tablesByFile.get(textField(line, "file"))))
        .filter(table -> textField(table, "database").equals(database))
        .map(table -> new LostRows.TableName(textField(table, "schema"), textField(table, "name")))
        .distinct()
        .toList();
  }

  /**
   * Older scripts report only a row's last change. The totals show whether an update may follow an
   * insert, and whether an insert may belong to a rewrite or follow a delete.
   */
  private Function<JsonNode, LostRows.Row> rowReader(JsonNode table) {
    if (tracesRows()) {
      return line -> parseRow(line, parseOrigin(textField(line, "origin")));
    }
    JsonNode tableTotals = totalsByFile().getOrDefault(textField(table, "file"), table);
    String catalogTable = textField(table, "database") + ".pg_catalog.pg_class";
    boolean rowsReplaced =
        longField(tableTotals, "deletes") > 0
            || tablesByFile.keySet().stream().map(this::tableName).anyMatch(catalogTable::equals);
    Origin insertOrigin = rowsReplaced ? Origin.REINSERTED : Origin.INSERTED;
    Origin updateOrigin = longField(tableTotals, "inserts") > 0 ? Origin.UNKNOWN : Origin.UPDATED;
    return line -> parseRow(line, line.path("updated").asBoolean() ? updateOrigin : insertOrigin);
  }

  private static Origin parseOrigin(String name) {
    return Stream.of(Origin.values())
        .filter(origin -> origin.name().equalsIgnoreCase(name))
        .findFirst()
        .orElse(Origin.UNKNOWN);
  }

  private static LostRows.Row parseRow(JsonNode line, Origin origin) {
    List<@Nullable String> values = new ArrayList<>();
    line.path("values").forEach(value -> values.add(value.textValue()));
    return new LostRows.Row(longField(line, "xid"), origin, values);
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    linesOfType("gap").stream()
        .map(
            gap -> GAP_MESSAGES.getOrDefault(textField(gap, "reason"), "The report is incomplete."))
        .distinct()
        .forEach(warnings::add);
    if (lossExcluded && !linesOfType("transaction").isEmpty()) {
      warnings.add(
          "The former primary was seen to stop, and the failover kept every commit that a standby had confirmed. Clients saw these transactions succeed only if they disabled synchronous commit or canceled its wait.");
    }
    if (isFromStandby() && !linesOfType("transaction").isEmpty()) {
      warnings.add(
          "This node was a standby, so the former primary may have lost more. Other reports of this incident can list the same transactions. Restore rows only from the report with the most transactions.");
    }
    if (!tracesRows() && !linesOfType("row_count").isEmpty()) {
      warnings.add(
          "An older rejoin.sh wrote this report. A row that moved between partitions or that ALTER TABLE changed appears as an insert, and restoring it can duplicate it.");
    }
    return warnings;
  }

  private List<String> limitations(JsonNode header, long total, boolean rowsStored) {
    List<String> limitations = new ArrayList<>(warnings());
    String rewrittenTables =
        linesOfType("table").stream()
            .filter(table -> table.path("rewritten").asBoolean())
            .filter(table -> !textField(table, "schema").startsWith("pg_"))
            .map(table -> tableName(textField(table, "file")))
            .collect(Collectors.joining(", "));
    if (!rewrittenTables.isEmpty()) {
      limitations.add(
          "Rewritten or truncated: "
              + rewrittenTables
              + ". Inserts there may include copies of replicated rows, and earlier changes appear under a file number.");
    }
    int listedCount = linesOfType("transaction").size();
    if (total > listedCount) {
      limitations.add(
          "Only the first "
              + listedCount
              + " transactions are listed. The file transactions.jsonl in the saved directory has all of them.");
    }
    if (!rowsStored && !linesOfType("row_count").isEmpty()) {
      limitations.add(
          "The rows have expired, or could not be encrypted for storage. They were also written to report.jsonl in the saved directory.");
    }
    if (total > 0) {
      if (!lossExcluded) {
        limitations.add(
            "The WAL does not show whether a client received the acknowledgement of a commit. Even a synchronous commit succeeds if a query timeout cancels its wait.");
      }
      limitations.add(
          "Downloads contain the last version of each inserted or updated row. Deleted rows are only counted. DDL and TRUNCATE appear as changes to pg_catalog.");
      limitations.add(
          "Changes that a long transaction made before "
              + textField(header, "scanned_from")
              + " are not included.");
    }
    limitations.add(
        "Unlogged tables, sequences and uncommitted prepared transactions are not covered.");
    return limitations;
  }

  private LostTransaction parseTransaction(JsonNode line) {
    try {
      return new LostTransaction(
          longField(line, "xid"),
          textField(line, "lsn"),
          Instant.parse(textField(line, "time")),
          tableChanges(line).map(this::parseChange).toList());
    } catch (DateTimeParseException parseError) {
      throw new IllegalArgumentException("the report has an invalid commit time", parseError);
    }
  }

  private LostChange parseChange(JsonNode change) {
    return new LostChange(
        tableName(textField(change, "file")),
        longField(change, "inserts"),
        longField(change, "updates"),
        longField(change, "deletes"));
  }

  private LostTable parseTable(JsonNode change, @Nullable JsonNode rowCount) {
    LostChange totalChange = parseChange(change);
    return new LostTable(
        tableId(change),
        totalChange.table(),
        totalChange.inserts(),
        totalChange.updates(),
        totalChange.deletes(),
        rowCount == null ? 0 : longField(rowCount, "count"));
  }

  /** Skips TOAST tables, whose chunks belong to rows that are already counted. */
  private Stream<JsonNode> tableChanges(JsonNode line) {
    return arrayElements(line, "changes")
        .filter(change -> {
          JsonNode table = tablesByFile.get(textField(change, "file"));
          return table == null || !textField(table, "schema").equals("pg_toast");
        });
  }

  /** A table that was later dropped, truncated or rewritten is known only by its file. */
  private String tableName(String file) {
    JsonNode table = tablesByFile.get(file);
    return table == null
        ? "unknown table (file " + file + ")"
        : Stream.of("database", "schema", "name")
            .filter(table::hasNonNull)
            .map(part -> textField(table, part))
            .collect(Collectors.joining("."));
  }

  private String tableId(JsonNode line) {
    return node + "-" + textField(line, "file").replace('/', '-');
  }

  private List<JsonNode> linesOfType(String type) {
    return linesByType.getOrDefault(type, List.of());
  }

  private Map<String, JsonNode> linesByFile(String type) {
    return linesOfType(type).stream()
        .collect(
            Collectors.toMap(line -> textField(line, "file"), line -> line, (first, _) -> first));
  }

  private static Stream<JsonNode> arrayElements(JsonNode line, String field) {
    return StreamSupport.stream(line.path(field).spliterator(), false);
  }

  private static String textField(JsonNode line, String field) {
    return line.path(field).asText();
  }

  private static long longField(JsonNode line, String field) {
    return line.path(field).asLong();
  }

  private static JsonNode parseLine(String line) {
    try {
      return JSON_MAPPER.readTree(line);
    } catch (JsonProcessingException _) {
      throw new IllegalArgumentException("the report has a line that is not valid JSON");
    }
  }
}
