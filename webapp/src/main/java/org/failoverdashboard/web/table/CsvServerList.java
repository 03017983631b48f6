package org.failoverdashboard.web.table;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/**
 * A server list parsed from a spreadsheet export. Columns can be in any order, and rows above the
 * header are ignored.
 *
 * @param gaps empty cells that are invalid for a new node
 * @param lines the first source line of each inventory path
 */
public record CsvServerList(InventoryForm inventory, List<Gap> gaps, Map<String, Integer> lines) {
  /** A list has no policy columns, so a new cluster starts without automatic failover. */
  private static final ClusterForm NO_CLUSTER =
      new ClusterForm(
          null, PolicyForm.EMPTY.with(PolicyField.AUTOMATIC_FAILOVER, false), null, null, null);

  private static final NodeForm NO_NODE =
      new NodeForm(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null);

  /** What an empty cell means for a new node. */
  private static final Map<ServerListColumn, Object> USUAL =
      Map.of(ServerListColumn.PORT, 5432, ServerListColumn.DATABASE, "postgres");

  private static final String SEPARATORS = ",;\t|";
  private static final int LONGEST_TITLE = 20;

  /** A thing of an inventory, and its field that is wrong. */
  private static final Pattern PLACE =
      Pattern.compile("((?:regions|clusters)\\[\\d+](?:\\.nodes\\[\\d+])?)\\.?(.*)");

  private static final Map<String, String> ROLES =
      Map.ofEntries(
          Map.entry("master", "primary"),
          Map.entry("leader", "primary"),
          Map.entry("replica", "standby"),
          Map.entry("secondary", "standby"),
          Map.entry("slave", "standby"),
          Map.entry("follower", "standby"),
          Map.entry("hot standby", "standby"),
          Map.entry("read replica", "standby"));

  private static final Map<String, Boolean> TRUTHS =
      Map.of(
          "true", true, "yes", true, "x", true, "1", true, "false", false, "no", false, "0", false);

  /**
   * The headers, by their places, and all rows below them.
   *
   * @param width up to the last header
   */
  private record Sheet(Map<ServerListColumn, Integer> columns, int width, List<CsvRow> rows) {}

  /**
   * An empty cell below a value other than the usual. Merged cells are saved so, and would mean the
   * usual for a new node.
   */
  record Gap(String cluster, String node, Violation violation) {}

  /** Whether a text is a list of servers rather than YAML, though maybe with unknown headers. */
  public static boolean isServerList(String text) {
    return beginsAsOne(text) || sheet(text).isPresent();
  }

  /** The first line that is no remark has values between separators, and no key as YAML has. */
  private static boolean beginsAsOne(String text) {
    return text.lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .findFirst()
        .filter(line -> line.chars().anyMatch(it -> SEPARATORS.indexOf(it) >= 0))
        .filter(line -> line.chars().noneMatch(it -> ":{[".indexOf(it) >= 0))
        .isPresent();
  }

  /**
   * @throws InvalidInputException with each row that cannot be read, by its line
   */
  public static CsvServerList read(String text) {
    Sheet sheet =
        sheet(text)
            .orElseThrow(() ->
                new InvalidInputException(
                    "",
                    "No header row was found. A server list needs the columns cluster"
                        + " and host. Valid columns: "
                        + ServerListColumn.known()));
    List<Violation> wrong = new ArrayList<>();
    Map<String, List<NodeForm>> clusters = new LinkedHashMap<>();
    Map<String, RegionForm> regions = new LinkedHashMap<>();
    List<Gap> gaps = new ArrayList<>();
    Map<String, Integer> lines = new HashMap<>();
    Map<String, Integer> places = new HashMap<>();
    Map<ServerListColumn, Object> above = new EnumMap<>(USUAL);
    for (CsvRow row : sheet.rows()) {
      if (row.open()) {
        wrong.add(new Violation("", "(line " + row.line() + ") has an unclosed quote"));
      } else if (row.isWiderThan(sheet.width())) {
        wrong.add(
            new Violation(
                "",
                "(line "
                    + row.line()
                    + ") has more cells than the header row. Quote values that contain"
                    + " the separator, or add a remark column for notes"));
      } else if (!row.isEmpty()) {
        Cells cells = new Cells(row, sheet.columns(), wrong);
        cells
            .region()
            .filter(region -> regions.putIfAbsent(region.code() + "", region) == null)
            .ifPresent(_ -> lines.put("regions[%d]".formatted(regions.size() - 1), row.line()));
        String cluster = requireNonNullElse(cells.name(ServerListColumn.CLUSTER), "");
        NodeForm node = cells.node();
        List<NodeForm> nodes = clusters.computeIfAbsent(cluster, name -> new ArrayList<>());
        nodes.add(node);
        places.putIfAbsent(cluster, places.size());
        String path = "clusters[%d]".formatted(places.get(cluster));
        lines.putIfAbsent(path, row.line());
        lines.put(path + ".nodes[%d]".formatted(nodes.size() - 1), row.line());
        Stream.of(
                cells.gap(ServerListColumn.PORT, node.port(), above),
                cells.gap(ServerListColumn.DATABASE, node.database(), above))
            .flatMap(Optional::stream)
            .forEach(gap -> gaps.add(new Gap(cluster, node.name() + "", gap)));
      }
    }
    if (clusters.isEmpty()) {
      wrong.add(new Violation("", "There is no server below the headers."));
    }
    InvalidInputException.throwIfAny(wrong);
    return new CsvServerList(
        new InventoryForm(
            regions.isEmpty() ? null : List.copyOf(regions.values()),
            clusters.entrySet().stream()
                .map(cluster ->
                    new ClusterForm(cluster.getKey(), null, null, null, cluster.getValue()))
                .toList()),
        List.copyOf(gaps),
        Map.copyOf(lines));
  }

  /** Runs a change and reports its validation errors by source line instead of document path. */
  public <T> T withLineNumbers(Supplier<T> change) {
    try {
      return change.get();
    } catch (InvalidInputException refused) {
      throw new InvalidInputException(refused.violations().stream().map(this::inRow).toList());
    }
  }

  private Violation inRow(Violation wrong) {
    Matcher place = PLACE.matcher(wrong.field());
    Integer line = place.matches() ? lines.get(place.group(1)) : null;
    if (line == null) {
      return wrong;
    }
    String prefix = "(line " + line + ") ";
    if (!place.group(2).equals("name") || !place.group(1).startsWith("clusters")) {
      return new Violation(place.group(2), prefix + wrong.reason());
    }
    List<Integer> indexes =
        Pattern.compile("\\d+")
            .matcher(place.group(1))
            .results()
            .map(it -> Integer.valueOf(it.group()))
            .toList();
    ClusterForm cluster = Objects.requireNonNull(inventory.clusters()).get(indexes.getFirst());
    return indexes.size() == 1
        ? new Violation("cluster", prefix + "'" + cluster.name() + "' " + wrong.reason())
        : new Violation(
            "node",
            prefix
                + "'"
                + Objects.requireNonNull(cluster.nodes()).get(indexes.getLast()).name()
                + "' "
                + wrong.reason());
  }

  /**
   * Fills missing columns and empty cells from the inventory. Pause and maintenance stay omitted,
   * because the import keeps their latest values. A new node's host defaults to its name.
   *
   * @throws InvalidInputException with each gap in the row of a new node
   */
  public InventoryForm mergeInto(InventoryForm known) {
    Map<String, ClusterForm> clusters = by(ClusterForm::name, known.clusters());
    Map<String, RegionForm> regions = by(RegionForm::code, known.regions());
    List<Violation> wrong =
        gaps.stream()
            .filter(gap -> {
              ClusterForm cluster = clusters.getOrDefault(gap.cluster(), NO_CLUSTER);
              return !by(NodeForm::name, cluster.nodes()).containsKey(gap.node());
            })
            .map(Gap::violation)
            .toList();
    InvalidInputException.throwIfAny(wrong);
    return new InventoryForm(
        inventory.regions() == null
            ? null
            : inventory.regions().stream()
                .map(region -> keeping(regions.get(region.code() + ""), region))
                .toList(),
        requireNonNullElse(inventory.clusters(), List.<ClusterForm>of()).stream()
            .map(cluster -> keeping(clusters.get(cluster.name() + ""), cluster))
            .toList());
  }

  private static <T> Map<String, T> by(
      Function<T, @Nullable String> name, @Nullable List<T> known) {
    return requireNonNullElse(known, List.<T>of()).stream()
        .collect(Collectors.toMap(it -> name.apply(it) + "", Function.identity()));
  }

  private static RegionForm keeping(@Nullable RegionForm before, RegionForm region) {
    return before == null
        ? region
        : new RegionForm(
            region.code(),
            before.name(),
            region.latitude(),
            region.longitude(),
            before.failureDomain(),
            before.tags());
  }

  private static ClusterForm keeping(@Nullable ClusterForm known, ClusterForm cluster) {
    ClusterForm before = requireNonNullElse(known, NO_CLUSTER);
    Map<String, NodeForm> nodes = by(NodeForm::name, before.nodes());
    return new ClusterForm(
        cluster.name(),
        before.policy(),
        null,
        before.tags(),
        requireNonNullElse(cluster.nodes(), List.<NodeForm>of()).stream()
            .map(node -> keeping(nodes.get(node.name() + ""), node))
            .toList());
  }

  private static NodeForm keeping(@Nullable NodeForm known, NodeForm node) {
    NodeForm before = requireNonNullElse(known, NO_NODE);
    boolean signsIn = node.password() != null || node.passwordReference() != null;
    return new NodeForm(
        node.name(),
        other(node.region(), before.region()),
        other(node.role(), before.role()),
        other(node.host(), other(before.host(), node.name())),
        other(node.port(), before.port()),
        other(node.replicationHost(), before.replicationHost()),
        other(node.replicationPort(), before.replicationPort()),
        other(node.promotion(), before.promotion()),
        other(node.priority(), before.priority()),
        node.maintenance(),
        other(node.database(), before.database()),
        other(node.user(), before.user()),
        node.password(),
        signsIn ? node.passwordReference() : before.passwordReference(),
        signsIn ? null : before.passwordStored());
  }

  private static <T> @Nullable T other(@Nullable T said, @Nullable T before) {
    return said == null ? before : said;
  }

  private static Optional<Sheet> sheet(String text) {
    String lines = text.replaceAll("\r\n?", "\n");
    return SEPARATORS
        .chars()
        .mapToObj(separator -> CsvRow.of(lines, (char) separator))
        .flatMap(rows -> headed(rows).stream())
        .findFirst();
  }

  private static Optional<Sheet> headed(List<CsvRow> rows) {
    for (int i = 0; i < Math.min(rows.size(), LONGEST_TITLE); i++) {
      List<Optional<ServerListColumn>> headers =
          rows.get(i).cells().stream().map(ServerListColumn::of).toList();
      if (headers.contains(Optional.of(ServerListColumn.CLUSTER))
          && (headers.contains(Optional.of(ServerListColumn.HOST))
              || headers.contains(Optional.of(ServerListColumn.NODE)))) {
        CsvRow row = rows.get(i);
        int width = row.cells().size();
        while (!row.isWiderThan(width - 1)) {
          width--;
        }
        return Optional.of(new Sheet(columns(row), width, rows.subList(i + 1, rows.size())));
      }
    }
    return Optional.empty();
  }

  /** One that is not known may be a word for something that would be left out unseen. */
  private static Map<ServerListColumn, Integer> columns(CsvRow headers) {
    Map<ServerListColumn, Integer> columns = new EnumMap<>(ServerListColumn.class);
    List<Violation> wrong = new ArrayList<>();
    for (int i = 0; i < headers.cells().size(); i++) {
      String header = headers.cell(i);
      ServerListColumn column = ServerListColumn.of(header).orElse(null);
      String line = "(line " + headers.line() + ") ";
      if (column == null && !header.isEmpty()) {
        wrong.add(
            new Violation(
                header,
                line + "is not a known column; valid columns: " + ServerListColumn.known()));
      } else if (column != null
          && columns.putIfAbsent(column, i) != null
          && column != ServerListColumn.REMARK) {
        wrong.add(new Violation(header, line + "duplicates another column"));
      }
    }
    InvalidInputException.throwIfAny(wrong);
    return columns;
  }

  /** One row under its headers. */
  private record Cells(CsvRow row, Map<ServerListColumn, Integer> columns, List<Violation> wrong) {

    private @Nullable String text(ServerListColumn column) {
      Integer place = columns.get(column);
      String text = place == null ? "" : row.cell(place);
      return text.isEmpty() ? null : text;
    }

    /** Names exist in lower case only; spreadsheets like to begin with a capital. */
    private @Nullable String name(ServerListColumn column) {
      String text = text(column);
      if (text == null && column == ServerListColumn.CLUSTER) {
        wrong(column, "is missing");
      }
      return text == null ? null : text.toLowerCase(Locale.ROOT);
    }

    private void wrong(ServerListColumn column, String reason) {
      wrong.add(violation(column, reason));
    }

    private Violation violation(ServerListColumn column, String reason) {
      return new Violation(
          column.name().toLowerCase(Locale.ROOT), "(line " + row.line() + ") " + reason);
    }

    /**
     * @param above the last values of the rows before, whatever their clusters; takes this one's
     */
    private Optional<Violation> gap(
        ServerListColumn column, @Nullable Object own, Map<ServerListColumn, Object> above) {
      if (own != null) {
        above.put(column, own);
      }
      Object last = above.get(column);
      return text(column) != null || Objects.equals(last, USUAL.get(column))
          ? Optional.empty()
          : Optional.of(
              violation(
                  column,
                  "is empty below %s. Fill in every cell, including merged cells; the default is %s"
                      .formatted(last, USUAL.get(column))));
    }

    /** As spreadsheets show whole numbers: 5432, 5,432 or 5432.00. */
    private @Nullable Integer number(ServerListColumn column) {
      String text = text(column);
      if (text == null) {
        return null;
      }
      String plain =
          text.replaceFirst("^(-?\\d{1,3})[.,'\u2019 \u00A0\u202F](\\d{3})(?:[.,]0+)?$", "$1$2")
              .replaceFirst("[.,]0+$", "");
      if (plain.matches("-?\\d{1,9}")) {
        return Integer.valueOf(plain);
      }
      wrong(column, "must be a whole number, was " + text);
      return null;
    }

    /** With a decimal comma, a decimal point or an exponent: degrees have no thousands. */
    private @Nullable Double degrees(ServerListColumn column) {
      String text = text(column);
      if (text == null) {
        return null;
      }
      String plain = text.replace(',', '.').replace('\u2212', '-');
      if (plain.matches("[-+]?\\d{1,3}(\\.\\d+)?([eE][-+]?\\d{1,2})?")) {
        return Double.valueOf(plain);
      }
      wrong(column, "must be degrees such as 50.11, was " + text);
      return null;
    }

    private @Nullable Boolean truth(ServerListColumn column) {
      String text = text(column);
      Boolean truth = text == null ? null : TRUTHS.get(text.toLowerCase(Locale.ROOT));
      if (text != null && truth == null) {
        wrong(column, "must be yes or no, was " + text);
      }
      return truth;
    }

    private @Nullable String role() {
      String role = name(ServerListColumn.ROLE);
      return role == null ? null : ROLES.getOrDefault(role, role);
    }

    private Optional<RegionForm> region() {
      Double latitude = degrees(ServerListColumn.LATITUDE);
      Double longitude = degrees(ServerListColumn.LONGITUDE);
      return latitude == null && longitude == null
          ? Optional.empty()
          : Optional.of(
              new RegionForm(name(ServerListColumn.REGION), null, latitude, longitude, null, null));
    }

    /**
     * Builds a node, named after the first label of its host by default. A name with a dot is
     * treated as a host.
     */
    private NodeForm node() {
      String named = name(ServerListColumn.NODE);
      boolean isHost = named != null && named.matches(".*[.:].*");
      String host =
          text(ServerListColumn.HOST) == null && isHost ? named : text(ServerListColumn.HOST);
      String called = named == null ? host : named;
      if (called == null) {
        wrong(ServerListColumn.HOST, "is missing");
      } else if (host != null && host.matches("\\d+")) {
        wrong(
            ServerListColumn.HOST,
            "is not a valid address, was "
                + host
                + ". The spreadsheet may have converted it to a number. Format the column"
                + " as text and enter the addresses again");
      } else if ((named == null || isHost) && called.matches("[0-9.]+|.*:.*")) {
        wrong(
            ServerListColumn.NODE,
            "is missing: " + called + " is an IP address, so no node name can be derived from it");
      }
      return new NodeForm(
          called == null ? null : called.toLowerCase(Locale.ROOT).split("\\.", 2)[0],
          name(ServerListColumn.REGION),
          role(),
          host,
          number(ServerListColumn.PORT),
          text(ServerListColumn.REPLICATION_HOST),
          number(ServerListColumn.REPLICATION_PORT),
          name(ServerListColumn.PROMOTION),
          number(ServerListColumn.PRIORITY),
          truth(ServerListColumn.MAINTENANCE),
          text(ServerListColumn.DATABASE),
          text(ServerListColumn.USER),
          text(ServerListColumn.PASSWORD),
          text(ServerListColumn.PASSWORD_REFERENCE),
          null);
    }
  }
}
